internal import Glibc

/// Makes the mistake whose number is in `TERN_MUTANT`, and no other. Each mutated module gets a copy of this file.
///
/// `TERN_MUTANT_TRACE` names a file with two bytes for each mutant: whether it was reached, and whether it would
/// have made a difference. The file is mapped, so all processes of a test share it, and a killed one loses nothing.
enum MutantSwitch {
  private static let active = getenv("TERN_MUTANT").flatMap { Int(String(cString: $0)) } ?? -1

  // Threads only ever store a 1, and nothing reads the bytes before the process has ended.
  nonisolated(unsafe) private static let trace: UnsafeMutablePointer<UInt8>? = {
    guard let path = getenv("TERN_MUTANT_TRACE") else { return nil }
    // The first mutant may stand between a system call and the use of its error.
    let error = errno
    defer { errno = error }
    let file = open(path, O_RDWR | O_CLOEXEC)
    defer { close(file) }
    let bytes = mmap(nil, lseek(file, 0, SEEK_END), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0)
    return bytes == MAP_FAILED ? nil : bytes?.assumingMemoryBound(to: UInt8.self)
  }()

  private static func isOn(_ number: Int, differs: Bool) -> Bool {
    trace?[2 * number] = 1
    if differs { trace?[2 * number + 1] = 1 }
    return number == active
  }

  static func skips(_ number: Int) -> Bool { isOn(number, differs: true) }

  static func void(_: Void) {}

  static func replace<T: Equatable>(_ number: Int, _ value: T, with other: T) -> T {
    isOn(number, differs: value != other) ? other : value
  }

  static func negate(_ number: Int, _ value: Bool) -> Bool { replace(number, value, with: !value) }

  static func decrement<T: BinaryInteger>(_ number: Int, _ value: T) -> T {
    isOn(number, differs: true) ? value - 1 : value
  }

  static func less<T: Comparable>(_ number: Int, _ a: T, _ b: T) -> Bool {
    replace(number, a < b, with: a <= b)
  }

  static func lessOrEqual<T: Comparable>(_ number: Int, _ a: T, _ b: T) -> Bool {
    replace(number, a <= b, with: a < b)
  }

  static func greater<T: Comparable>(_ number: Int, _ a: T, _ b: T) -> Bool { less(number, b, a) }

  static func greaterOrEqual<T: Comparable>(_ number: Int, _ a: T, _ b: T) -> Bool {
    lessOrEqual(number, b, a)
  }

  // With the other connective, `b` is evaluated exactly when it was not before, which is always a difference.
  static func and(_ number: Int, _ a: Bool, _ b: @autoclosure () throws -> Bool) rethrows -> Bool {
    try isOn(number, differs: true) ? a || b() : a && b()
  }

  static func or(_ number: Int, _ a: Bool, _ b: @autoclosure () throws -> Bool) rethrows -> Bool {
    try isOn(number, differs: true) ? a && b() : a || b()
  }

  static func min<T: Comparable>(_ number: Int, _ first: T, _ rest: T...) -> T {
    replace(number, rest.reduce(first, Swift.min), with: rest.reduce(first, Swift.max))
  }

  static func max<T: Comparable>(_ number: Int, _ first: T, _ rest: T...) -> T {
    replace(number, rest.reduce(first, Swift.max), with: rest.reduce(first, Swift.min))
  }
}

extension Collection where Element: Comparable {
  func min(mutant number: Int) -> Element? { MutantSwitch.replace(number, self.min(), with: self.max()) }

  func max(mutant number: Int) -> Element? { MutantSwitch.replace(number, self.max(), with: self.min()) }
}
