import ArgumentParser
import CommandSupport
import ComponentSupport
import KubeProxy

/// kube-proxy's flags for the kernel's connection tracking.
struct ConntrackOptions: ParsableArguments {
  /// The kernel keeps a timeout as a 32-bit number of ticks, of which a second has up to 1,000.
  private static let maxSeconds = Int(Int32.max) / 1000

  @Option(
    help: ArgumentHelp(
      "Connections that the kernel must be able to track for each CPU core.", valueName: "count"))
  var conntrackMaxPerCore = ConntrackSettings().maxPerCore

  @Option(
    help: ArgumentHelp(
      "The least for all cores together, unless --conntrack-max-per-core is 0.", valueName: "count"))
  var conntrackMin = ConntrackSettings().minimum

  @Option(help: ArgumentHelp("How long a TCP connection may be idle.", valueName: "duration"))
  var conntrackTcpTimeoutEstablished = DurationArgument(
    integerLiteral: ConntrackSettings().tcpEstablishedSeconds)

  @Option(help: ArgumentHelp("How long a half-closed TCP connection may be idle.", valueName: "duration"))
  var conntrackTcpTimeoutCloseWait = DurationArgument(integerLiteral: ConntrackSettings().tcpCloseWaitSeconds)

  @Option(help: ArgumentHelp("How long a UDP flow without replies may be idle.", valueName: "duration"))
  var conntrackUdpTimeout = DurationArgument(integerLiteral: ConntrackSettings().udpSeconds)

  @Option(help: ArgumentHelp("How long a UDP flow with replies may be idle.", valueName: "duration"))
  var conntrackUdpTimeoutStream = DurationArgument(integerLiteral: ConntrackSettings().udpStreamSeconds)

  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp(
      "Also translate TCP packets that are outside the window. Off by default.", valueName: "true|false"))
  var conntrackTcpBeLiberal: BooleanArgument?

  func settings() throws -> ConntrackSettings {
    func count(_ value: Int, _ flag: String) throws -> Int {
      guard (0...Int(Int32.max)).contains(value) else {
        throw ValidationError("\(flag) must be between 0 and \(Int32.max), not \(value)")
      }
      return value
    }
    func seconds(_ value: DurationArgument, _ flag: String) throws -> Int {
      guard (0...Self.maxSeconds).contains(value.wholeSeconds) else {
        throw ValidationError(
          "\(flag) must be between 0s and \(Self.maxSeconds)s, not \(value.wholeSeconds)s")
      }
      return value.wholeSeconds
    }
    try conntrackTcpBeLiberal?.validate("--conntrack-tcp-be-liberal")
    var settings = ConntrackSettings()
    settings.maxPerCore = try count(conntrackMaxPerCore, "--conntrack-max-per-core")
    settings.minimum = try count(conntrackMin, "--conntrack-min")
    settings.tcpEstablishedSeconds = try seconds(
      conntrackTcpTimeoutEstablished, "--conntrack-tcp-timeout-established")
    settings.tcpCloseWaitSeconds = try seconds(
      conntrackTcpTimeoutCloseWait, "--conntrack-tcp-timeout-close-wait")
    settings.udpSeconds = try seconds(conntrackUdpTimeout, "--conntrack-udp-timeout")
    settings.udpStreamSeconds = try seconds(conntrackUdpTimeoutStream, "--conntrack-udp-timeout-stream")
    settings.isTCPLiberal = conntrackTcpBeLiberal?.isTrue == true
    return settings
  }
}
