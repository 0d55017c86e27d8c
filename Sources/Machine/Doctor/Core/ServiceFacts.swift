internal import KubeObject

/// The service and the certificates of a machine that has joined.
struct ServiceFacts: Sendable {
  struct Certificate: Sendable {
    var file: String
    var expires: Timestamp?
    /// Nil for a CA.
    var renews: Timestamp?
    /// Why it cannot be read.
    var problem: String?
    var starts: Timestamp?
  }

  struct OpenFiles: Sendable {
    var role: String
    var count: Int
    var limit: Int

    /// `limits` is the text of `/proc/PID/limits`. Returns nil if that has no number.
    init?(role: String, count: Int, limits: String) {
      let line = limits.split(separator: "\n").first { $0.hasPrefix("Max open files") }
      guard let limit = line?.split(separator: " ").dropFirst(3).first.flatMap({ Int($0) }) else {
        return nil
      }
      (self.role, self.count, self.limit) = (role, count, limit)
    }
  }

  var now: Timestamp
  /// Nil if systemd has not said.
  var isActive: Bool?
  var stoppedRoles: [String] = []
  var certificates: [Certificate] = []
  var isDrained = false
  var openFiles: [OpenFiles] = []

  /// A CA is rotated by hand, which needs some notice.
  private static let caNotice: Int64 = 180 * 86400

  var findings: [Finding] { [service] + descriptors + expiry }

  /// A process at its limit opens and closes files all the time, so the count may be a little below it.
  private var descriptors: [Finding] {
    openFiles.filter { $0.count >= $0.limit - $0.limit / 50 }.map {
      Finding(
        .error, "service",
        "the role \($0.role) is out of file descriptors: \($0.count) of \($0.limit) are open",
        remedy:
          "Find the client that holds the connections with `ss -tnp`, or raise LimitNOFILE, and restart:\n"
          + "systemctl edit tern && systemctl restart tern")
    }
  }

  private var service: Finding {
    guard let isActive else {
      return Finding(
        .warning, "service", "systemd does not say whether tern.service is running",
        remedy: "The machine may be overloaded. Ask again:\nsystemctl status tern")
    }
    guard isActive else {
      return Finding(
        .error, "service", "tern.service is not running",
        remedy: "Start it. If it stops again, `journalctl -u tern` says why.\nsystemctl enable --now tern",
        command: "systemctl enable --now tern")
    }
    guard stoppedRoles.isEmpty else {
      return Finding(
        .error, "service", "tern.service is running, but not its \(stoppedRoles.listed)",
        remedy:
          "The service keeps starting each role that exits. Its log has the cause:\njournalctl -u tern -n 100"
      )
    }
    return Finding(.ok, "service", "tern.service runs all roles" + (isDrained ? " of a drained master" : ""))
  }

  private var expiry: [Finding] {
    let check = "certificates"
    let renewal = "The service renews it, and `journalctl -u tern` says what keeps it from doing so."
    let rotation = "Rotate the CA; see `tern certs --help`."
    let findings = certificates.compactMap { certificate -> Finding? in
      guard let expires = certificate.expires else {
        return Finding(
          .error, check, "\(certificate.file): \(certificate.problem ?? "unreadable")", remedy: renewal,
          command: "systemctl restart tern")
      }
      if let starts = certificate.starts, now < starts {
        return Finding(
          .error, check,
          "\(certificate.file) is valid only in \(Duration.seconds(starts.seconds - now.seconds).rounded)",
          remedy: "This machine's clock is behind, or the issuer's was ahead. Check the clock. "
            + (certificate.renews == nil
              ? "If it is right, see \"Wrong clocks\" in docs/operate/troubleshooting.md."
              : "If it is right, a master renews it within a minute, and a node has to run `tern join` again.")
        )
      }
      let left = Duration.seconds(expires.seconds - now.seconds).rounded
      guard now < expires else {
        return Finding(
          .error, check, "\(certificate.file) has expired \(left) ago",
          remedy: "Check the clock. " + (certificate.renews == nil ? rotation : renewal)
            + " A node that was off for that long has to run `tern join` again.")
      }
      // Halfway from its renewal to its end, the renewal is surely overdue.
      let alarm =
        certificate.renews.map { ($0.seconds + expires.seconds) / 2 } ?? expires.seconds - Self.caNotice
      guard now.seconds >= alarm else { return nil }
      return Finding(
        .warning, check, "\(certificate.file) expires in \(left)",
        remedy: certificate.renews == nil ? rotation : renewal)
    }
    guard let first = certificates.compactMap(\.expires).min() else { return findings }
    return findings.orPassed(
      check, "all are valid for \(Duration.seconds(first.seconds - now.seconds).rounded)")
  }
}
