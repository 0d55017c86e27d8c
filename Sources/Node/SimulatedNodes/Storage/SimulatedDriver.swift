internal import KubeTypes
package import VolumeManager

/// A CSI driver on one machine, and the records that kubelets keep of its volumes on that machine's disk.
package struct SimulatedDriver: Sendable {
  package static let name = "simulated.tern.dev"

  /// What is really staged or published.
  package private(set) var mounts: Set<FoundVolume> = []
  package private(set) var records: Set<FoundVolume> = []
  /// The volumes on which the driver is at work, even if its caller has given up or died.
  private var busy: Set<String> = []

  package init() {}

  package func isMounted(_ uniqueName: String) -> Bool {
    mounts.contains { $0.record.uniqueName == uniqueName }
  }

  /// Returns false if the driver aborts the call, because it is still at work on the volume.
  package mutating func begin(_ call: VolumeCall) -> Bool {
    if let (subject, isMounting) = Self.effect(of: call), isMounting { records.insert(subject) }
    return busy.insert(call.record.uniqueName).inserted
  }

  /// Returns how the call breaks the rules of CSI, if it does.
  package mutating func end(_ call: VolumeCall, takesEffect: Bool) -> String? {
    busy.remove(call.record.uniqueName)
    guard takesEffect, let (subject, isMounting) = Self.effect(of: call) else { return nil }
    if isMounting { mounts.insert(subject) } else { mounts.remove(subject) }
    let isStaged = mounts.contains(FoundVolume(call.record, podUID: nil))
    return isStaged || !isMounted(call.record.uniqueName) ? nil : "is published without being staged"
  }

  /// What the kubelet does to the disk when it has the result.
  package mutating func updateRecords(after call: VolumeCall, _ failure: VolumeCall.Failure?) {
    guard let (subject, isMounting) = Self.effect(of: call) else { return }
    if failure.map(call.leavesNothing) ?? !isMounting { records.remove(subject) }
  }

  package mutating func powerOff() { (mounts, busy) = ([], []) }

  private static func effect(of call: VolumeCall) -> (subject: FoundVolume, isMounting: Bool)? {
    switch call.action {
    case .stage: (FoundVolume(call.record, podUID: nil), true)
    case .publish(let use): (FoundVolume(call.record, podUID: use.pod.uid), true)
    case .unpublish(let uid): (FoundVolume(call.record, podUID: uid), false)
    case .unstage: (FoundVolume(call.record, podUID: nil), false)
    case .expand: nil
    }
  }
}
