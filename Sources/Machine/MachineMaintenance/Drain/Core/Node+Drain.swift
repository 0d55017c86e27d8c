internal import HostNetworking
internal import KubeHelpers
internal import KubeTypes

extension Node {
  /// Whether a drain would wait in vain for its kubelet. A dead node stays ready for 50 s, but is labeled as lost within
  /// seconds. A wrong verdict only ends the wait with a warning: the pods stay terminating until the kubelet stops them.
  var isDown: Bool { !isReady || silence == .lost }
}
