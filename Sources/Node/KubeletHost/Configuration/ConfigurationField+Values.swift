internal import ComponentConfig
internal import KubeObject

extension ConfigurationField {
  func address() throws(Failure) -> IPAddress {
    let text = try required(string())
    guard let address = IPAddress(text) else { throw failure("must be an IP address, not \(goQuoted(text))") }
    return address
  }

  func absolutePath() throws(Failure) -> String {
    let path = try required(string())
    guard path.hasPrefix("/") else { throw failure("must be an absolute path, not \(goQuoted(path))") }
    return path
  }

  /// Reads the list format of cpuset(7).
  func cpuSet() throws(Failure) -> Set<Int> {
    var cpus: Set<Int> = []
    for part in try required(string()).split(separator: ",") {
      let ends = part.split(separator: "-", maxSplits: 1, omittingEmptySubsequences: false).map { Int($0) }
      guard let low = ends[0], let high = ends[ends.count - 1], low <= high, high < 8192 else {
        throw failure("must be a list of CPUs such as 0-1,4")
      }
      cpus.formUnion(low...high)
    }
    return cpus
  }

  func quantity() throws(Failure) -> Quantity {
    guard let quantity = Quantity(value.string ?? value.text), quantity.sign >= 0 else {
      throw failure("must be a quantity such as 500m or 10Mi, not \(value.text.prefix(80))")
    }
    return quantity
  }
}
