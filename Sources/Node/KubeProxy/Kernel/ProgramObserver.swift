internal import Host
internal import Logging

/// Lists the sockets of the machine's programs, and keeps their `PortReservations` in a file that its owner may edit.
/// If the file cannot be used, they last as long as the process.
///
/// While nothing changes, a round costs the list and one stat(2).
actor ProgramObserver {
  private let file: String?
  private let logger: Logger
  private var reservations = PortReservations()
  /// What the file had when it was last read or written.
  private var stored = (text: "", file: ProgramPortsFile())
  /// Nil if the file has to be read.
  private var stamp: FileStamp?
  private var cgroups = PodCgroupIndex()
  private var lastError: FileError?

  init(file: String?, logger: Logger) {
    self.file = file
    self.logger = logger
  }

  /// Returns nil if the kernel does not list sockets.
  func observe() -> Set<Frontend>? {
    guard let listeners = try? ListeningSockets.all() else { return nil }
    let (uptime, podCgroups) = (Clocks.uptime, cgroups.pods(among: Set(listeners.map(\.cgroup))))
    let programs = listeners.filter { !podCgroups.contains($0.cgroup) }.map(\.socket)
    let pods = listeners.filter { podCgroups.contains($0.cgroup) }.map(\.socket)
    reservations.observe(programs: programs, pods: pods, at: uptime)
    guard let file else { return reservations.sockets }
    do throws(FileError) {
      if let changed = try readIfChanged(file) {
        reservations.replace(with: changed, at: uptime)
        reservations.observe(programs: programs, pods: pods, at: uptime)
      }
      let wanted = reservations.file(at: uptime)
      if wanted != stored.file {
        try SmallFile.replace(file, with: Array(wanted.text.utf8))
        stored = (wanted.text, wanted)
      }
      lastError = nil
    } catch {
      if exchange(&lastError, with: error) != error {
        logger.warning("after a restart, a Service could get the port of a stopped program: \(error)")
      }
    }
    return reservations.sockets
  }

  private func readIfChanged(_ file: String) throws(FileError) -> ProgramPortsFile? {
    let present = FileStamp(path: file)
    guard present == nil || present != stamp else { return nil }
    let isRecent = present?.isRecent(at: Int(Clocks.realtimeNanoseconds() / 1_000_000_000)) == true
    let bytes = try SmallFile.readIfPresent(file, limit: ProgramPortsFile.maxBytes) ?? []
    stamp = isRecent ? nil : present
    let text = SmallFile.text(of: bytes) ?? String(decoding: bytes, as: UTF8.self)
    guard text != stored.text else { return nil }
    let (parsed, malformed) = ProgramPortsFile.parse(text)
    if let malformed {
      logger.warning(
        "\(file): ignoring '\(malformed.prefix(80))'; expected a line such as '2222 tcp 0.0.0.0 168h'")
    }
    stored = (text, parsed)
    return parsed
  }
}
