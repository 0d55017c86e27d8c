internal import HostNetworking
internal import KubeClient
internal import KubeObject
internal import MachineState
internal import WireGuard

/// What a machine knows of its cluster. Only a master that has joined has all of it, in its `ClusterSettings`.
struct ClusterOutline: Sendable {
  var masters: [ClusterSettings.Master] = []
  var podNetwork: CIDR?
  var serviceNetwork: CIDR?
  var floatingAddress: IPAddress?
  var externalEndpoint: ServerAddress?
  var networkMode = NetworkMode.auto
  var podEncryption = PodEncryption.off
  var vxlanPort = Overlay.port
  var cloudManagerPort = ServerPort.cloudControllerManager
  /// The addresses of the other machines that are known, of both families.
  var machines: [IPAddress] = []

  init(_ settings: ClusterSettings? = nil) {
    guard let settings else { return }
    (masters, podNetwork, serviceNetwork) = (settings.masters, settings.podNetwork, settings.serviceNetwork)
    (floatingAddress, externalEndpoint) = (settings.floatingAddress, settings.externalEndpoint)
    (networkMode, podEncryption) = (settings.networkMode, settings.podEncryption)
    cloudManagerPort = settings.cloudManagerPort
  }
}
