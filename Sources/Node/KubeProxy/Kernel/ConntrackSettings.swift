internal import Glibc
internal import Logging
internal import Netlink

/// The kernel's settings for connection tracking, with kube-proxy's defaults. A 0 leaves a setting as it is.
package struct ConntrackSettings: Sendable {
  private static let maxScaledEntries = 1 << 20

  package var maxPerCore = 32_768
  package var minimum = 131_072
  package var tcpEstablishedSeconds = 86_400
  /// After the kernel's own 60 s, a client that has finished sending would never get its response.
  package var tcpCloseWaitSeconds = 3600
  package var isTCPLiberal = false
  package var udpSeconds = 0
  package var udpStreamSeconds = 0

  package init() {}

  func maxEntries(cores: Int) -> Int {
    maxPerCore > 0 ? max(min(maxPerCore * cores, Self.maxScaledEntries), minimum) : 0
  }

  /// Services work without the settings, so a failure is only logged.
  func apply(logger: Logger) {
    // The settings appear with the kernel module, which the first rule that needs it loads.
    guard let present = Self.sysctl("max").value else { return }
    let values = [
      ("tcp_timeout_established", tcpEstablishedSeconds), ("tcp_timeout_close_wait", tcpCloseWaitSeconds),
      ("tcp_be_liberal", isTCPLiberal ? 1 : 0), ("udp_timeout", udpSeconds),
      ("udp_timeout_stream", udpStreamSeconds),
    ]
    for (name, value) in values where value > 0 {
      do { try Self.sysctl(name).set(to: value) } catch { logger.warning("\(error); set it on the machine") }
    }
    // The size belongs to the whole machine. Unlike upstream, we never lower what its owner has chosen.
    let wanted = maxEntries(cores: sysconf(Int32(_SC_NPROCESSORS_ONLN)))
    guard present != 0, present < wanted else { return }
    do {
      try Self.sysctl("max").set(to: wanted)
      if (Self.sysctl("buckets").value ?? .max) < wanted / 4 {
        try Self.sysctl("buckets").set(to: wanted / 4)
      }
    } catch {
      logger.warning(
        "\(error); set it in the machine's first network namespace, or give --conntrack-max-per-core=0")
    }
  }

  private static func sysctl(_ name: String) -> NetworkSysctl {
    NetworkSysctl("netfilter/nf_conntrack_" + name)
  }
}
