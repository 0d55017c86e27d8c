import Glibc
import Host
import Reporting

/// Shows the progress of one phase on standard error: in place on a terminal, and otherwise a line every few
/// seconds.
struct ProgressMeter {
  private let label: String
  private let isTerminal = isatty(STDERR_FILENO) == 1
  private var lastShown = Clocks.monotonicSeconds()
  private var hasLine = false
  private var done = 0
  var total: Int

  init(_ label: String, total: Int) {
    self.label = label
    self.total = total
  }

  mutating func advance(by bytes: Int) {
    done += bytes
    guard Clocks.monotonicSeconds() - lastShown >= (isTerminal ? 0.2 : 5) else { return }
    show()
  }

  mutating func finish() {
    total = done
    show()
  }

  private mutating func show() {
    let percent = total > 0 ? min(100, Int(100 * Double(done) / Double(total))) : 100
    // Up one line, and erase it.
    let overwrite = isTerminal && hasLine ? "\u{1B}[A\u{1B}[2K" : ""
    StandardError.print(
      "\(overwrite)\(label): \(Text.bytes(Int64(done))) of \(Text.bytes(Int64(total))) (\(percent)%)")
    lastShown = Clocks.monotonicSeconds()
    hasLine = true
  }
}
