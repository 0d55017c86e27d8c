/// What one probe has seen in one round. The property names are keys of `--output json`.
struct ProbeMeasurement: Encodable, Sendable {
  /// In milliseconds. Absent if the probe did not recover in time.
  var gap: Double?
  /// Both count from the fault until the round ends.
  var requests = 0
  var failures = 0
  var lastError: String?
  /// Those of the failures that came after the gap had ended. Absent if there are none.
  var lateFailures: Int?

  /// Nil without a gap.
  var text: String? {
    let late = lateFailures.map { ", \($0) of them later" } ?? ""
    return gap.map { Milliseconds.text($0) + (failures > 0 ? " (\(failures) failed\(late))" : "") }
  }
}

extension ProbeMeasurement {
  init(_ meter: GapMeter) {
    self.init(
      gap: meter.gap.map(Milliseconds.of), requests: meter.requests,
      failures: meter.failures, lastError: meter.failures > 0 ? meter.lastError : nil)
  }

  init(_ meter: TrafficMeter) {
    self.init(
      gap: meter.gap.map(Milliseconds.of), requests: meter.requests, failures: meter.failures,
      lastError: meter.lastError, lateFailures: meter.lateFailures > 0 ? meter.lateFailures : nil)
  }
}
