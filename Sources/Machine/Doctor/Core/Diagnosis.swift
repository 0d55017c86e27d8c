internal import Reporting

/// All findings about a machine, as `tern doctor --output json` writes them. Fields are only ever added.
package struct Diagnosis: Sendable, Encodable {
  private let schema = 1
  package let errors: Int
  private let warnings: Int
  private let findings: [Finding]

  package init(_ findings: [Finding]) {
    self.findings = findings
    errors = findings.count { $0.severity == .error }
    warnings = findings.count { $0.severity == .warning }
  }

  /// The errors come last, where they stay on the screen.
  package var text: String {
    let width = findings.map(\.check.count).max() ?? 0
    let lines = [Finding.Severity.ok, .warning, .error].flatMap { severity in
      findings.filter { $0.severity == severity }.flatMap { finding in
        let start = Text.padded(severity.rawValue, 9, .left) + Text.padded(finding.check, width + 2, .left)
        let indent = String(repeating: " ", count: start.count)
        return [start + finding.problem]
          + finding.remedy.split(separator: "\n").enumerated().map { indent + ($0 == 0 ? "" : "  ") + $1 }
      }
    }
    let summary = [(errors, "error"), (warnings, "warning")].map { "\($0) \($1)\($0 == 1 ? "" : "s")" }
    return (lines + ["", summary.listed]).joined(separator: "\n")
  }
}
