import KubeObject
import KubeTypes
import Testing
import VolumeManager

extension View {
  init(yaml: String) throws { self.init(try YAML.parse(Array(yaml.utf8))) }
}

let uniqueName = "kubernetes.io/csi/d^h"

/// A use of the volume `h` of the driver `d`.
func makeUse(pod: String = "a", mode: String = "ReadWriteOnce", name: String = "pv", source: String = "")
  throws
  -> VolumeUse
{
  let volume = try PersistentVolume(
    yaml:
      "{metadata: {name: \(name)}, spec: {accessModes: [\(mode)], csi: {driver: d, volumeHandle: h, \(source)}}}"
  )
  return VolumeUse(volume, claim: ObjectKey(name: "c"), isReadOnly: false, for: try makePod(pod))!
}

func makeLocalUse(pod: String = "a", isReadOnly: Bool = false, provisioner: String = "other") throws
  -> VolumeUse
{
  let metadata = "{name: pv, annotations: {pv.kubernetes.io/provisioned-by: \(provisioner)}}"
  let volume = try PersistentVolume(yaml: "{metadata: \(metadata), spec: {local: {path: /d}}}")
  return VolumeUse(volume, claim: ObjectKey(name: "c"), isReadOnly: isReadOnly, for: try makePod(pod))!
}

func makeInlineUse(name: String, pod: String = "a", driver: String = "d", attributes: String = "") throws
  -> VolumeUse
{
  let volume = try Volume(
    yaml: "{name: \(name), csi: {driver: \(driver), volumeAttributes: {\(attributes)}}}")
  return VolumeUse(inline: volume, of: try makePod(pod))!
}

private func makePod(_ name: String) throws -> Pod {
  try Pod(yaml: "metadata: {name: \(name), uid: \(name)}")
}

/// A manager with the driver `d` and a clock.
struct Harness {
  var manager: VolumeManager
  var now = Duration.zero

  init(
    _ spec: String = "attachRequired: false, volumeLifecycleModes: [Persistent, Ephemeral]",
    capabilities: Set<VolumeDriver.Capability> = [.staging], found: [FoundVolume] = []
  ) throws {
    manager = VolumeManager(found: found)
    manager.observe(driver: "d", VolumeDriver(capabilities, spec: try CSIDriverSpec(yaml: "{\(spec)}")))
  }

  mutating func plan() -> VolumeManager.Plan {
    let plan = manager.plan(at: now)
    #expect(manager.agreesWithFullScan(at: now))
    return plan
  }

  /// Answers the calls that are due, and those that follow from them. Returns their names.
  @discardableResult
  mutating func run(failing name: String = "", isFinal: Bool = true) -> [String] {
    let calls = plan().calls
    for call in calls {
      manager.finish(call, call.action.name == name ? .init("no", isFinal: isFinal) : nil, at: now)
    }
    return calls.isEmpty ? [] : calls.map(\.action.name) + run(failing: name, isFinal: isFinal)
  }
}
