import ArgumentParser

/// The value of a flag that upstream lets stand alone or take `=true` or `=false`.
///
/// Declare it with `defaultAsFlag: true, parsing: .next`: the default strategy drops `=false` before another
/// option. Any text parses, because ArgumentParser would take one that does not for the bare flag.
struct BooleanArgument: ExpressibleByArgument, ExpressibleByBooleanLiteral, CustomStringConvertible {
  private let text: String
  /// The help shows this as the value of the bare flag, unless it is empty.
  private(set) var description: String

  init(argument: String) { (text, description) = (argument, argument) }
  init(booleanLiteral value: Bool) { self.init(argument: String(value)) }

  /// The value of a bare flag that is refused, and that the help should therefore not offer.
  static var unlistedTrue: BooleanArgument {
    var value: BooleanArgument = true
    value.description = ""
    return value
  }

  var isTrue: Bool { ["true", "t", "1"].contains(text.lowercased()) }

  func validate(_ flag: String) throws {
    guard isTrue || ["false", "f", "0"].contains(text.lowercased()) else {
      throw ValidationError("\(flag) must be true or false, not '\(text)'")
    }
  }
}
