import ArgumentParser

/// The value of a flag that upstream lets stand alone or take `=true` or `=false`.
///
/// Declare it with `defaultAsFlag: true, parsing: .next`: the default strategy drops `=false` before another
/// option. Any text parses, because ArgumentParser would take one that does not for the bare flag.
package struct BooleanArgument: ExpressibleByArgument, ExpressibleByBooleanLiteral, CustomStringConvertible {
  private let text: String
  /// The help shows this as the value of the bare flag, unless it is empty.
  package private(set) var description: String

  package init(argument: String) { (text, description) = (argument, argument) }
  package init(booleanLiteral value: Bool) { self.init(argument: String(value)) }

  /// The value of a bare flag that is refused, and that the help should therefore not offer.
  package static var unlistedTrue: BooleanArgument {
    var value: BooleanArgument = true
    value.description = ""
    return value
  }

  package var isTrue: Bool { ["true", "t", "1"].contains(text.lowercased()) }

  package func validate(_ flag: String) throws {
    guard isTrue || ["false", "f", "0"].contains(text.lowercased()) else {
      throw ValidationError("\(flag) must be true or false, not '\(text)'")
    }
  }
}
