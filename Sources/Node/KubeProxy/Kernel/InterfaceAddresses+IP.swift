internal import KubeObject
internal import Netlink

extension InterfaceAddresses.Address {
  var ip: IPAddress? { IPAddress(bytes: bytes) }
}
