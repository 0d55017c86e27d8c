/// The largest of the values that it was given, halved after each `halfLife` nanoseconds.
struct Peak: Hashable, Sendable {
  let halfLife: UInt64
  var seen = Timed(value: UInt64(0), at: MonotonicTime(nanoseconds: 0))

  func value(at now: MonotonicTime) -> UInt64 { seen.value >> (now.since(seen.at) / halfLife) }

  mutating func raise(to value: UInt64, at now: MonotonicTime) {
    if value >= self.value(at: now) { seen = Timed(value: value, at: now) }
  }
}
