import ArgumentParser

/// The value of a flag that upstream lets stand alone or take `=true` or `=false`.
///
/// Declare it with `defaultAsFlag: true, parsing: .next`: the default strategy drops `=false` before another
/// option. Any text parses, because ArgumentParser would take one that does not for the bare flag.
struct BooleanArgument: ExpressibleByArgument, ExpressibleByBooleanLiteral, CustomStringConvertible {
  let description: String

  init(argument: String) { description = argument }
  init(booleanLiteral value: Bool) { description = String(value) }

  var isTrue: Bool { ["true", "t", "1"].contains(description.lowercased()) }

  func validate(_ flag: String) throws {
    guard isTrue || ["false", "f", "0"].contains(description.lowercased()) else {
      throw ValidationError("\(flag) must be true or false, not '\(description)'")
    }
  }
}
