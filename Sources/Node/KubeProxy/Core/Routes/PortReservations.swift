internal import HostNetworking
internal import KubeObject

/// Decides which ports stay with the machine's programs while those are stopped, or not yet started after a boot.
///
/// Only the time in which a proxy runs counts, so neither a wrong clock nor a month without power costs sshd its port.
struct PortReservations: Sendable {
  static let maxCount = 1024
  /// A program that listens only briefly, such as an ACME client, must not cost a Service its port for long.
  private static let probation = Duration.seconds(60)
  /// Any socket is held this long, so that a restart loses no client to a Service. One held longer is reserved.
  private static let gracePeriod = Duration.seconds(30)
  private static let lifetime = Duration.seconds(ProgramPortsFile.maxHours * 3600)
  /// Linux's default. An unconnected UDP client looks like a server.
  private static let firstEphemeralPort: UInt16 = 32768

  /// From when each present socket is reserved. Nil before the first list.
  private var dueTimes: [Frontend: Duration]?
  private var expiries: [Frontend: Duration] = [:]

  /// Those that no Service may have.
  var sockets: Set<Frontend> { Set(expiries.keys) }

  func file(at uptime: Duration) -> ProgramPortsFile {
    ProgramPortsFile(
      hoursLeft: reserved(at: uptime).mapValues { Int((($0 - uptime) / .seconds(3600)).rounded(.up)) })
  }

  /// Takes what an earlier proxy or the machine's owner has written.
  mutating func replace(with file: ProgramPortsFile, at uptime: Duration) {
    for socket in reserved(at: uptime).keys { expiries[socket] = nil }
    for (socket, hours) in file.hoursLeft { expiries[socket] = uptime + .seconds(hours * 3600) }
  }

  /// The sockets of pods with `hostNetwork` neither begin nor end a reservation.
  mutating func observe(programs: [Frontend], pods: [Frontend], at uptime: Duration) {
    let graceEnd = uptime + Self.gracePeriod
    expiries = expiries.filter { $0.value > uptime }
    for socket in programs + pods { expiries[socket] = max(expiries[socket] ?? graceEnd, graceEnd) }
    var due: [Frontend: Duration] = [:]
    for socket in programs where socket.address.isUnspecified || socket.address.isRoutable {
      let precedesProxy = dueTimes == nil && socket.port < Self.firstEphemeralPort
      let time = dueTimes?[socket] ?? (precedesProxy ? uptime : uptime + Self.probation)
      due[socket] = time
      if time <= uptime || expiries[socket] != graceEnd { expiries[socket] = uptime + Self.lifetime }
    }
    dueTimes = due
    guard expiries.count > Self.maxCount else { return }
    // Servers have the low ports.
    for (socket, _) in file(at: uptime).byPort.dropFirst(Self.maxCount) { expiries[socket] = graceEnd }
  }

  private func reserved(at uptime: Duration) -> [Frontend: Duration] {
    expiries.filter { $0.value > uptime + Self.gracePeriod }
  }
}
