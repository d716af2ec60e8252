apiVersion: v1
kind: Service
metadata: { name: orders }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: orders }
  ports: [{ name: cluster, port: 7000 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: orders }
spec:
  serviceName: orders
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: orders } }
  template:
    metadata: { labels: { app: orders } }
    spec:
      securityContext: { runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000 }
      containers:
        - name: node
          image: registry.example.com/orders:1
          env:
            - { name: NODE_ID, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - {
                name: PEERS,
                value: "orders-0=orders-0.orders:7000 orders-1=orders-1.orders:7000 orders-2=orders-2.orders:7000",
              }
            - { name: PEER_SECRET, valueFrom: { secretKeyRef: { name: orders, key: peer-secret } } }
            - { name: DATA_DIR, value: /data/node }
          ports: [{ name: cluster, containerPort: 7000 }]
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 10Gi } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: orders }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: orders } }
