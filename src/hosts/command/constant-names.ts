// The names of Linux's constants on x86-64, for the calls that the kernel of commands lacks or refuses. A test holds them against the headers.
import { nameSystemCall } from "../process/system-calls.ts";

/** Names by number. */
type Names = ReadonlyMap<number, string>;

/** Reads a list as C reads an enum: each name has the number after that of the one before, unless `=` gives it another. */
function readNames(prefix: string, list: string): Names {
  const names = new Map<number, string>();
  let next = 0;
  for (const entry of list.trim().split(/\s+/)) {
    const [name, number = next] = entry.split("=");
    names.set(Number(number), `${prefix}${name as string}`);
    next = Number(number) + 1;
  }
  return names;
}

const SOCKET_OPTIONS = `
  DEBUG=1 REUSEADDR TYPE ERROR DONTROUTE BROADCAST SNDBUF RCVBUF KEEPALIVE OOBINLINE NO_CHECK PRIORITY LINGER BSDCOMPAT REUSEPORT
  PASSCRED PEERCRED RCVLOWAT SNDLOWAT RCVTIMEO SNDTIMEO BINDTODEVICE=25 ATTACH_FILTER DETACH_FILTER PEERNAME TIMESTAMP ACCEPTCONN PEERSEC
  SNDBUFFORCE RCVBUFFORCE PASSSEC TIMESTAMPNS MARK TIMESTAMPING PROTOCOL DOMAIN RXQ_OVFL WIFI_STATUS PEEK_OFF NOFCS LOCK_FILTER
  SELECT_ERR_QUEUE BUSY_POLL MAX_PACING_RATE BPF_EXTENSIONS INCOMING_CPU ATTACH_BPF ATTACH_REUSEPORT_CBPF ATTACH_REUSEPORT_EBPF CNX_ADVICE
  MEMINFO=55 INCOMING_NAPI_ID COOKIE PEERGROUPS=59 ZEROCOPY TXTIME BINDTOIFINDEX DETACH_REUSEPORT_BPF=68 PREFER_BUSY_POLL BUSY_POLL_BUDGET
  NETNS_COOKIE BUF_LOCK RESERVE_MEM TXREHASH RCVMARK PASSPIDFD PEERPIDFD`;
const IP_OPTIONS = `
  IP_TOS=1 IP_TTL IP_HDRINCL IP_OPTIONS IP_ROUTER_ALERT IP_RECVOPTS IP_RETOPTS IP_PKTINFO IP_PKTOPTIONS IP_MTU_DISCOVER IP_RECVERR IP_RECVTTL
  IP_RECVTOS IP_MTU IP_FREEBIND IP_IPSEC_POLICY IP_XFRM_POLICY IP_PASSSEC IP_TRANSPARENT IP_RECVORIGDSTADDR IP_MINTTL IP_NODEFRAG IP_CHECKSUM
  IP_BIND_ADDRESS_NO_PORT IP_RECVFRAGSIZE IP_MULTICAST_IF=32 IP_MULTICAST_TTL IP_MULTICAST_LOOP IP_ADD_MEMBERSHIP IP_DROP_MEMBERSHIP
  IP_UNBLOCK_SOURCE IP_BLOCK_SOURCE IP_ADD_SOURCE_MEMBERSHIP IP_DROP_SOURCE_MEMBERSHIP IP_MSFILTER MCAST_JOIN_GROUP MCAST_BLOCK_SOURCE
  MCAST_UNBLOCK_SOURCE MCAST_LEAVE_GROUP MCAST_JOIN_SOURCE_GROUP MCAST_LEAVE_SOURCE_GROUP MCAST_MSFILTER IP_MULTICAST_ALL IP_UNICAST_IF
  IP_LOCAL_PORT_RANGE`;
const IPV6_OPTIONS = `
  ADDRFORM=1 CHECKSUM=7 NEXTHOP=9 UNICAST_HOPS=16 MULTICAST_IF MULTICAST_HOPS MULTICAST_LOOP JOIN_GROUP LEAVE_GROUP ROUTER_ALERT MTU_DISCOVER MTU
  RECVERR V6ONLY JOIN_ANYCAST LEAVE_ANYCAST MULTICAST_ALL RECVPKTINFO=49 PKTINFO RECVHOPLIMIT HOPLIMIT RECVHOPOPTS HOPOPTS RTHDRDSTOPTS RECVRTHDR
  RTHDR RECVDSTOPTS DSTOPTS RECVPATHMTU PATHMTU DONTFRAG RECVTCLASS=66 TCLASS AUTOFLOWLABEL=70 ADDR_PREFERENCES=72 MINHOPCOUNT RECVORIGDSTADDR
  TRANSPARENT UNICAST_IF RECVFRAGSIZE FREEBIND`;
const TCP_OPTIONS = `
  NODELAY=1 MAXSEG CORK KEEPIDLE KEEPINTVL KEEPCNT SYNCNT LINGER2 DEFER_ACCEPT WINDOW_CLAMP INFO QUICKACK CONGESTION MD5SIG
  THIN_LINEAR_TIMEOUTS=16 THIN_DUPACK USER_TIMEOUT REPAIR REPAIR_QUEUE QUEUE_SEQ REPAIR_OPTIONS FASTOPEN TIMESTAMP NOTSENT_LOWAT CC_INFO SAVE_SYN
  SAVED_SYN REPAIR_WINDOW FASTOPEN_CONNECT ULP MD5SIG_EXT FASTOPEN_KEY FASTOPEN_NO_COOKIE ZEROCOPY_RECEIVE INQ TX_DELAY`;

/** The socket options of each level. */
export const OPTIONS: ReadonlyMap<number, Names> = new Map([
  [0, readNames("", IP_OPTIONS)],
  [1, readNames("SO_", SOCKET_OPTIONS)],
  [6, readNames("TCP_", TCP_OPTIONS)],
  [17, readNames("UDP_", "CORK=1 ENCAP=100 NO_CHECK6_TX NO_CHECK6_RX SEGMENT GRO")],
  [41, readNames("IPV6_", IPV6_OPTIONS)],
  [270, readNames("NETLINK_", "ADD_MEMBERSHIP=1 DROP_MEMBERSHIP PKTINFO CAP_ACK=10 EXT_ACK GET_STRICT_CHK")],
]);

/** The other constants, by the word with which native/command marks them, and with the words for one that is not listed. */
export const CONSTANTS: Readonly<Record<string, { readonly noun: string; readonly names: Names }>> = {
  clone: {
    noun: "the flags",
    names: readNames(
      "CLONE_",
      `VM=0x100 FS=0x200 FILES=0x400 SIGHAND=0x800 PIDFD=0x1000 PARENT=0x8000 NEWNS=0x20000 UNTRACED=0x800000 NEWCGROUP=0x2000000
       NEWUTS=0x4000000 NEWIPC=0x8000000 NEWUSER=0x10000000 NEWPID=0x20000000 NEWNET=0x40000000`,
    ),
  },
  control: { noun: "the control message", names: readNames("SCM_", "RIGHTS=1 CREDENTIALS") },
  family: {
    noun: "the family",
    names: readNames(
      "AF_",
      "UNSPEC UNIX INET INET6=10 NETLINK=16 PACKET RDS=21 CAN=29 TIPC BLUETOOTH ALG=38 VSOCK=40 QIPCRTR=42 XDP=44",
    ),
  },
  fcntl: {
    noun: "the command",
    names: readNames(
      "F_",
      "GETOWN=9 SETSIG GETSIG SETOWN_EX=15 GETOWN_EX SETLEASE=1024 GETLEASE NOTIFY GET_RW_HINT=1035 SET_RW_HINT",
    ),
  },
  futex: {
    noun: "the operation",
    names: readNames("FUTEX_", "WAKE_OP=5 LOCK_PI UNLOCK_PI TRYLOCK_PI WAIT_REQUEUE_PI=11 CMP_REQUEUE_PI LOCK_PI2"),
  },
  ioctl: {
    noun: "the command",
    names: readNames(
      "SIOC",
      "SIFFLAGS=0x8914 SIFADDR=0x8916 GIFDSTADDR GIFMETRIC=0x891d SIFMTU=0x8922 ETHTOOL=0x8946 GIFMAP=0x8970",
    ),
  },
  limit: { noun: "the limit", names: readNames("RLIMIT_", "CPU FSIZE DATA NPROC=6 AS=9") },
  netlink: {
    noun: "the netlink family",
    names: readNames("NETLINK_", "XFRM=6 SELINUX AUDIT=9 CONNECTOR=11 NETFILTER KOBJECT_UEVENT=15 GENERIC RDMA=20"),
  },
  prctl: { noun: "the option", names: readNames("PR_", "GET_SECCOMP=21 SET_SECCOMP SET_MM=35") },
  protocol: {
    noun: "the protocol",
    names: readNames("IPPROTO_", "ICMP=1 DCCP=33 ICMPV6=58 SCTP=132 UDPLITE=136 MPTCP=262"),
  },
  route: {
    noun: "of the type",
    names: readNames(
      "RTM_",
      "NEWLINK=16 DELLINK GETLINK SETLINK NEWADDR DELADDR NEWROUTE=24 DELROUTE GETNEIGH=30 GETRULE=34 GETQDISC=38",
    ),
  },
  shmctl: {
    noun: "the command",
    names: readNames("", "IPC_SET=1 IPC_STAT IPC_INFO SHM_LOCK=11 SHM_UNLOCK SHM_STAT SHM_INFO"),
  },
  signal: { noun: "the signal", names: readNames("SIG", "STOP=19 TSTP TTIN TTOU") },
  type: { noun: "the type", names: readNames("SOCK_", "RAW=3 RDM SEQPACKET DCCP PACKET=10") },
};

/** The level and the number of a socket option, with a space between them. It may be written in that way too. */
export function findSocketOption(name: string): string | undefined {
  if (/^(?:0|[1-9]\d{0,5}) [1-9]\d{0,5}$/.test(name)) return name;
  for (const [level, names] of OPTIONS)
    for (const [number, known] of names) if (known === name) return `${level} ${number}`;
  return undefined;
}

/** @returns the word for `ignoreSocketOptions`, if the detail of a reply is about a socket option. */
export function nameSocketOption(detail: string): string | undefined {
  const [, level, number] = /\{option (-?\d+) (-?\d+)\}/.exec(detail) ?? [];
  if (level === undefined || number === undefined) return undefined;
  return OPTIONS.get(Number(level))?.get(Number(number)) ?? `"${level} ${number}"`;
}

/** Puts a reply of the kernel into words, such as `fcntl with F_NOTIFY` for the call 72 and the detail `with {fcntl 1026}`. */
export function describeCall(call: number, detail: string): string {
  const words = detail.replace(
    /\{(\w+) (?:(-?\d+) )?(-?\d+)\}/g,
    (_, kind: string, level: string | undefined, number: string) => {
      const ofLevel = level === undefined ? "" : ` of level ${level}`;
      if (kind === "option") return OPTIONS.get(Number(level))?.get(Number(number)) ?? `the option ${number}${ofLevel}`;
      const { noun = kind, names } = CONSTANTS[kind] ?? {};
      // A control message of another level than that of sockets has the name of the option that asks for it.
      const known = level === undefined || level === "1" ? names : OPTIONS.get(Number(level));
      return known?.get(Number(number)) ?? `${noun} ${number}${ofLevel}`;
    },
  );
  return `${nameSystemCall(call)} ${words}`.trim();
}
