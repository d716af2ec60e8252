apiVersion: batch/v1
kind: Job
metadata:
  name: sweep
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  backoffLimitPerIndex: 2
  maxFailedIndexes: 8
  podFailurePolicy:
    rules:
      - action: FailIndex
        onExitCodes:
          containerName: sweep
          operator: In
          values: [1, 2, 3, 4, 5]
      - action: Ignore
        onPodConditions:
          - type: DisruptionTarget
  template:
    spec:
      restartPolicy: Never
      securityContext: { runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000 }
      containers:
        - name: sweep
          image: registry.example.com/faultline:0.14.0
          command: [sh, -c]
          args:
            - exec faultline sweep scenarios --seeds 1..100000 --shard "$((JOB_COMPLETION_INDEX + 1))/8" --reports /results --resume --workers 2
          resources:
            requests: { cpu: "2", memory: 1Gi }
          volumeMounts:
            - { name: scenarios, mountPath: /project/scenarios, readOnly: true }
            - { name: results, mountPath: /results }
      volumes:
        - name: scenarios
          configMap: { name: scenarios }
        - name: results
          persistentVolumeClaim: { claimName: results }
