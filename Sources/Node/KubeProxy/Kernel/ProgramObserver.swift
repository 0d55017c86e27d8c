internal import Host
internal import Logging

/// Lists the sockets of the machine's programs, and keeps their `PortReservations` in a file that its owner may edit.
/// If the file cannot be used, they last as long as the process.
actor ProgramObserver {
  private let file: String?
  private let logger: Logger
  private var reservations = PortReservations()
  /// What the file had when it was last read or written.
  private var stored: (text: String, sockets: Set<Frontend>) = ("", [])
  private var lastError: FileError?

  init(file: String?, logger: Logger) {
    self.file = file
    self.logger = logger
  }

  /// Returns nil if the kernel does not list sockets.
  func observe() -> (listeners: [Frontend], reserved: Set<Frontend>)? {
    guard let listeners = try? ListeningSockets.all() else { return nil }
    reservations.observe(listeners, at: Clocks.uptime)
    do throws(FileError) {
      if let file { try synchronize(file, listeners: listeners) }
      lastError = nil
    } catch {
      if exchange(&lastError, with: error) != error {
        logger.warning("after a restart, a Service could get the port of a stopped program: \(error)")
      }
    }
    return (listeners, reservations.sockets)
  }

  private func synchronize(_ file: String, listeners: [Frontend]) throws(FileError) {
    let bytes = try SmallFile.readIfPresent(file, limit: 1 << 17) ?? []
    let text = SmallFile.text(of: bytes) ?? String(decoding: bytes, as: UTF8.self)
    if text != stored.text {
      let lines = text.split(whereSeparator: \.isNewline)
      if let line = lines.first(where: { PortReservations.socket(in: $0) == nil }) {
        logger.warning("\(file): ignoring '\(line.prefix(80))'; expected a line such as '2222 tcp 0.0.0.0'")
      }
      stored = (text, Set(lines.compactMap(PortReservations.socket)))
      reservations.replace(with: stored.sockets, at: Clocks.uptime)
      reservations.observe(listeners, at: Clocks.uptime)
    }
    guard reservations.sockets != stored.sockets else { return }
    try SmallFile.replace(file, with: Array(reservations.text.utf8))
    stored = (reservations.text, reservations.sockets)
  }
}
