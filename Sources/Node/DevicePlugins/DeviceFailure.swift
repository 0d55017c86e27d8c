/// Why a plugin cannot register, or a container cannot have its devices.
struct DeviceFailure: Error, CustomStringConvertible {
  let description: String

  init(_ description: String) { self.description = description }
}
