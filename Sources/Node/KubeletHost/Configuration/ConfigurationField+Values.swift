internal import ComponentConfig
internal import DeviceAllocation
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

  func cpuSet() throws(Failure) -> Set<Int> {
    guard let cpus = CPUList.parse(try required(string())) else {
      throw failure("must be a list of CPUs such as 0-1,4")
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
