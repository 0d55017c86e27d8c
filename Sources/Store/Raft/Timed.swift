/// A value and the time at which it was observed.
struct Timed<Value: Hashable & Sendable>: Hashable, Sendable {
  let value: Value
  let at: MonotonicTime
}
