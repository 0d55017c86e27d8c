package import ControllerRuntime
package import DeviceAllocation
package import KubeObject

/// A part of the kubelet that has requests and timers of its own.
package enum KubeletTask: Hashable, Sendable {
  /// Its requests must not wait behind those of other tasks.
  case lease
  case node
  case pod(uid: String)
  case mirrorPod(ObjectKey)
}

/// What the kubelet wants its host to do. The host empties it.
package struct KubeletEffects: Sendable {
  /// No timer is further away than this, so those of deleted pods do not pile up.
  package static let timerHorizon = Duration.seconds(600)

  package var calls: [RuntimeCall] = []
  package var devices: [DeviceManager.Effect] = []
  package var claims: [ClaimManager.Effect] = []
  /// Tasks that may have a request. The host calls `Kubelet.takeRequest` once for each, when it has room: a
  /// request is built only then, so changes that pile up in the meantime become one write.
  package var readyTasks: [KubeletTask] = []
  /// The host delivers `.timer` at these uptimes. Timers are never cancelled.
  package var timers: [(task: KubeletTask, uptime: Duration)] = []
  package var events: [RecordedEvent] = []
  /// The disk is short of space, so all images that no container uses are to be removed.
  package var reclaimImages = false
  /// The Node's pod CIDRs if they have changed, which the runtime is to be told.
  package var podCIDRs: [CIDR]?
  /// The UIDs of stopped pods whose claims and `csi` and `nfs` volumes are to be unmounted. `.unmounted` follows.
  package var unmounts: [String] = []
  package var logs: [(level: LogLevel, message: String)] = []
  var observations: [KubeletObservation] = []

  package init() {}
}
