internal import ComponentConfig
internal import KubeObject

extension ConfigurationField {
  func machineName() throws(Failure) -> String {
    let name = try required(string())
    if let problem = MachineName.problem(of: name) { throw failure(problem) }
    return name
  }

  func ipAddress() throws(Failure) -> IPAddress? {
    try parsed("an IP address") { IPAddress($0) }
  }

  func cidr() throws(Failure) -> CIDR? {
    try parsed("a range such as 10.244.0.0/16") { CIDR($0) }
  }

  func parsed<Value>(_ expected: String, _ parse: (String) -> Value?) throws(Failure) -> Value? {
    guard let text = try string() else { return nil }
    guard let value = parse(text) else { throw failure("must be \(expected), not \(value.text.prefix(80))") }
    return value
  }
}
