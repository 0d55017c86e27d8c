import KubeObject
import Testing

@testable import LocalNodes

@Suite("What a node takes from the machine's files")
struct MachineFilesTests {
  @Test("given cgroup v1, then nodes go below the cgroup of this process in each mounted hierarchy")
  func legacy() {
    let mounts = """
      36 27 0:32 / /sys/fs/cgroup rw - tmpfs tmpfs rw,mode=755
      37 36 0:33 / /sys/fs/cgroup/cpu,cpuacct rw shared:4 - cgroup cgroup rw,cpu,cpuacct
      38 36 0:34 /docker/a /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory
      39 36 0:35 / /sys/fs/cgroup/unified rw - cgroup2 cgroup2 rw
      40 27 0:36 / /mnt/pids rw - cgroup cgroup rw,pids
      """

    let all = CgroupHierarchy.all(
      mounts: mounts, memberships: "3:pids:/\n2:memory:/docker/a/shell\n1:cpu,cpuacct:/\n0::/user\n")

    #expect(
      all.map(\.parent) == [
        "/sys/fs/cgroup/memory/shell", "/sys/fs/cgroup/cpu,cpuacct", "/sys/fs/cgroup/unified/user",
      ])
    #expect(all.map(\.isUnified) == [false, false, false])
  }

  @Test("given only cgroup v2, then nodes go below its root")
  func unified() {
    let all = CgroupHierarchy.all(
      mounts: "30 24 0:26 / /sys/fs/cgroup rw shared:4 - cgroup2 cgroup2 rw,nsdelegate",
      memberships: "0::/user.slice/session-1.scope\n")

    #expect(all == [CgroupHierarchy(mountPoint: "/sys/fs/cgroup", controllers: "", parent: "/sys/fs/cgroup")])
  }

  @Test("given name servers on loopback, then a node gets only those that it can reach")
  func resolver() {
    let stub = "nameserver 127.0.0.53\nsearch home\n"
    let real = "# comment\nnameserver ::1\nnameserver\t192.0.2.1\nsearch home\n"

    #expect(ResolverConfiguration.text(from: [stub, real]) == "nameserver 192.0.2.1\nsearch home\n")
    #expect(ResolverConfiguration.text(from: [stub, ""]) == "")
  }

  @Test("given a CNI configuration, then its pod ranges are found")
  func podRanges() {
    let text =
      #"{"plugins": [{"ipam": {"ranges": [[{"subnet": "10.128.1.0/24"}], 5]}}, {"type": "portmap"}]}"#

    #expect(NodeLink.podRanges(inCNIConfiguration: Array(text.utf8)).map(\.text) == ["10.128.1.0/24"])
    #expect(NodeLink.podRanges(inCNIConfiguration: Array("{".utf8)).isEmpty)
  }

  @Test("given chains that drop by default, then each of IPv4 gets a warning with its remedy")
  func firewall() {
    let chains = """
      table ip filter {
        chain INPUT {
          type filter hook input priority filter; policy drop;
        }
        chain FORWARD {
          type filter hook forward priority filter; policy drop;
        }
      }
      table ip6 filter {
        chain INPUT {
          type filter hook input priority filter; policy drop;
        }
      }
      table inet filter {
        chain input {
          type filter hook input priority filter; policy accept;
        }
      }
      """

    let warnings = NodeBridge(name: "b", directory: "data").firewallWarnings(chains: chains)

    #expect(
      warnings.map { $0.split(separator: "`").last } == [
        "iptables -I INPUT -i b -j ACCEPT",
        "iptables -I FORWARD -i b -j ACCEPT; iptables -I FORWARD -o b -j ACCEPT",
      ])
  }

  @Test("given a snapshotter other than the default, then containerd is told to unpack for it")
  func unpacking() {
    let texts = ["overlayfs", "native"].map {
      ContainerdConfiguration(cniDirectory: "/cni", snapshotter: $0).text
    }

    #expect(
      texts.map { $0.contains("\n[[plugins.\"io.containerd.transfer.v1.local\".unpack_config]]") } == [
        false, true,
      ])
  }
}
