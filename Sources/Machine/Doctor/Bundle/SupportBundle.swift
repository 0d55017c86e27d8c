internal import Glibc
internal import Host
internal import HostNetworking
internal import KubeClient
internal import KubeObject
internal import MachineService
package import MachineState
internal import Primitives
internal import Programs

/// The file of `tern doctor --bundle`. It is plain text, so that its owner can read it before passing it on.
///
/// Invariant: it has only the files, commands and settings that are named here, so one that is added elsewhere stays
/// out. Nothing here needs the cluster.
package enum SupportBundle {
  private static let files = ["/etc/os-release", "/proc/uptime", "/proc/loadavg", "/proc/meminfo"]
  private static let commands = [
    "uname -srvm", "getconf PAGESIZE", "containerd --version", "df -hTl -x tmpfs -x overlay",
    "ip -brief address", "ip -4 route", "ip -6 route", "nft list tables",
  ]
  private static let journal = "journalctl --unit=tern --unit=tern-* --lines=5000 --output=cat --no-pager"

  /// A source that fails leaves its error in its place.
  package static func text(version: String, diagnosis: String, layout: MachineLayout) async -> String {
    let configuration = (try? OwnerFiles.configuration(layout))?.configuration
    let settings = try? ClusterSettings.load(layout)
    let arguments = MachineConfiguration.Role.allCases.map { role in
      (role: role, words: (settings?.flags[role] ?? []) + (configuration?.arguments[role] ?? []))
    }.filter { !$0.words.isEmpty }
    let hidden = arguments.flatMap(\.words).compactMap { Redaction.argument($0).hidden }
    let redaction = Redaction(values: hidden + privateValues(layout))
    let flags = arguments.map {
      "\($0.role.rawValue): " + $0.words.map { Redaction.argument($0).shown }.joined(separator: " ")
    }
    var sections = [
      ("tern", "\(version), at \(Timestamp.now().text)"), ("tern doctor", redaction.text(diagnosis)),
      ("settings", (summary(configuration, settings) + flags).joined(separator: "\n")),
    ]
    sections += files.map { ($0, SystemObserver.text($0)) }
    for command in commands { sections.append((command, await output(of: command))) }
    let log = await output(of: journal).split(separator: "\n").map(flattened).joined(separator: "\n")
    sections.append((journal, redaction.text(log)))
    return sections.map { "==> \($0) <==\n\($1)\n" }.joined(separator: "\n")
  }

  /// Creates the file for the user who ran `sudo`. It never replaces one.
  package static func write(_ text: String, to path: String) throws {
    let file = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    guard file >= 0 else {
      let cause = errnoText(errno)
      throw CommandFailure("cannot create \(path): \(cause). Give --bundle another file.")
    }
    defer { close(file) }
    var rest = Array(text.utf8)[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { Glibc.write(file, $0.baseAddress, $0.count) }
      guard count > 0 || errno == EINTR else {
        let cause = errnoText(errno)
        unlink(path)
        throw CommandFailure("cannot write \(path): \(cause). Give --bundle a file on another disk.")
      }
      rest = rest.dropFirst(max(count, 0))
    }
    if let user = getenv("SUDO_UID").flatMap({ uid_t(String(cString: $0)) }) { _ = fchown(file, user, .max) }
  }

  private static func summary(_ configuration: MachineConfiguration?, _ settings: ClusterSettings?)
    -> [String]
  {
    let fields: [(String, String?)] = [
      ("kind", configuration?.kind.rawValue), ("name", configuration?.name),
      ("addresses", configuration?.addresses.map(\.text).listed),
      ("masters", settings?.masters.map { "\($0.name) \($0.address.text)" }.listed),
      ("floatingAddress", settings?.floatingAddress?.text),
      ("podNetworks", settings?.podNetworks.commaSeparated),
      ("serviceNetworks", settings?.serviceNetworks.commaSeparated),
      ("networkMode", settings?.networkMode.rawValue), ("loadBalancerPool", settings?.loadBalancerPool),
      ("podsOnMasters", settings?.podsOnMasters.rawValue),
    ]
    return fields.compactMap { name, value in value.map { "\(name): \($0)" } }
  }

  /// The values in the units' environment files, which are read only to be removed from the log.
  private static func privateValues(_ layout: MachineLayout) -> [String] {
    let directory = layout.root + "/etc/tern"
    return MachineLayout.entries(of: directory).filter { $0.hasSuffix(".env") }
      .flatMap { SystemObserver.text("\(directory)/\($0)").split(whereSeparator: \.isNewline) }
      .filter { !$0.hasPrefix("#") }
      .flatMap { $0.drop { $0 != "=" }.dropFirst().split { $0 == "\"" || $0 == "'" } }
      .map { String($0) }
  }

  /// A log line in JSON would be removed as one quotation.
  private static func flattened(_ line: Substring) -> String {
    guard line.hasPrefix("{"), let event = try? JSONValue.parse(Array(line.utf8), limits: .stored),
      event["level"] != nil, let fields = event.object
    else { return String(line) }
    return fields.map { "\($0.key)=\($0.value.string ?? Redaction.mark)" }.joined(separator: " ")
      .escapingControlCharacters
  }

  private static func output(of command: String) async -> String {
    let words = command.split(separator: " ").map(String.init)
    do { return try await Program(words[0]).run(Array(words.dropFirst())) } catch { return "\(error)" }
  }
}
