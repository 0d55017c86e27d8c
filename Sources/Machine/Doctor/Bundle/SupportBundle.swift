internal import Glibc
package import Host
internal import HostNetworking
internal import KubeClient
internal import KubeObject
internal import MachineService
package import MachineState
internal import Primitives
internal import Programs
internal import WireGuard

/// The file of `tern doctor --bundle`. It is plain text, so that its owner can read it before passing it on.
///
/// Invariant: it has only the files, commands and settings that are named here, so one that is added elsewhere stays
/// out, and of findings and the log only what `Redaction` knows. Nothing here needs the cluster.
package enum SupportBundle {
  private static let files = ["/etc/os-release", "/proc/uptime", "/proc/loadavg", "/proc/meminfo"]
  private static let commands = [
    "uname -srvm", "getconf PAGESIZE", "containerd --version", "df -hTl -x tmpfs -x overlay",
    "ip -brief address", "ip -4 route", "ip -6 route", "nft list tables",
  ]
  private static let journal = "journalctl --unit=tern --unit=tern-* --lines=5000 --output=cat --no-pager"
  /// What the journal says about processes, in words that stand in no log statement.
  private static let processPhrases = [
    "kubelet", "proxy", "dns", "node-network", "was killed (signal 9)",
    "tern.service", "Started tern.service", "Stopping tern.service", "Stopped tern.service",
    "Main process exited",
    "code=exited", "code=killed", "code=dumped", "Scheduled restart job", "Failed with result",
    "killed by the OOM killer",
    "Fatal error", "Precondition failed", "Index out of range",
  ]

  /// A source that fails leaves its error in its place.
  package static func text(
    version: String, findings: Result<[Finding], CommandFailure>, layout: MachineLayout
  ) async -> String {
    let configuration = (try? OwnerFiles.configuration(layout))?.configuration
    let settings = try? ClusterSettings.load(layout)
    let arguments = MachineConfiguration.Role.allCases.map { role in
      (role: role, words: (settings?.flags[role] ?? []) + (configuration?.arguments[role] ?? []))
    }.filter { !$0.words.isEmpty }
    let names = (settings?.masters.map(\.name) ?? []) + [configuration?.name].compactMap { $0 }
    let roles = MachineConfiguration.Role.allCases.map(\.rawValue)
    let exits = (0...255).flatMap { ["exited with code \($0)", "was terminated by signal \($0)"] }
    let redaction = Redaction(
      known: names + roles + exits + processPhrases + (1...EHWPOISON).map { errnoText($0) })
    let flags = arguments.map {
      "\($0.role.rawValue): " + $0.words.map(Redaction.argument).joined(separator: " ")
    }
    var sections = [
      ("tern", "\(version), at \(Timestamp.now().text)"), ("tern doctor", diagnosis(findings, redaction)),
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
      ("podEncryption", settings?.podEncryption.rawValue),
    ]
    return fields.compactMap { name, value in value.map { "\(name): \($0)" } }
  }

  private static func diagnosis(_ findings: Result<[Finding], CommandFailure>, _ redaction: Redaction)
    -> String
  {
    switch findings {
    case .failure(let error): "the checks could not run: " + redaction.text(error.description)
    case .success(let findings):
      Diagnosis(
        findings.map {
          Finding($0.severity, $0.check, redaction.text($0.problem), remedy: redaction.text($0.remedy))
        }
      ).text
    }
  }

  /// Gives a log line in JSON the form of one in text.
  private static func flattened(_ line: Substring) -> String {
    guard line.hasPrefix("{"), var event = (try? JSONValue.parse(Array(line.utf8), limits: .stored))?.object
    else { return String(line) }
    let head = ["time", "level", "member", "message"].map { event.removeValue(forKey: $0)?.string ?? "" }
    let metadata = event.map { " \($0.key)=\($0.value.string ?? "")" }.joined()
    return "\(head[0]) \(head[1]) \(head[2]): \(head[3])\(metadata)".escapingControlCharacters
  }

  private static func output(of command: String) async -> String {
    let words = command.split(separator: " ").map(String.init)
    do { return try await Program(words[0]).run(Array(words.dropFirst())) } catch { return "\(error)" }
  }
}
