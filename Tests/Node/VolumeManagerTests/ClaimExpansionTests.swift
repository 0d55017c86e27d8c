import KubeObject
import KubeTypes
import Testing
import VolumeManager

struct ClaimExpansionTests {
  private func claim(_ status: String, capacity: Int = 1, request: Int = 2, mode: String = "ReadWriteOnce")
    throws
    -> PersistentVolumeClaim
  {
    let statuses = status.isEmpty ? "" : "allocatedResourceStatuses: {storage: \(status)}"
    return try PersistentVolumeClaim(
      yaml: """
        {spec: {accessModes: [\(mode)], resources: {requests: {storage: '\(request)'}}},
          status: {capacity: {storage: '\(capacity)'}, allocatedResources: {storage: '2'}, \(statuses)}}
        """)
  }

  @Test(arguments: [
    ("NodeResizePending", true), ("NodeResizeInProgress", true), ("NodeResizeInfeasible", false),
    ("ControllerResizeInProgress", false), ("", false),
  ])
  func theNodeWaitsForItsTurn(status: String, acts: Bool) throws {
    var expansion = ClaimExpansion()
    #expect(expansion.step(for: try claim(status), nil)?.size == (acts ? Quantity(2) : nil))
  }

  @Test func eachNodeExpandsASharedVolumeOnce() throws {
    var expansion = ClaimExpansion()
    _ = expansion.step(for: try claim("", mode: "ReadWriteMany"), nil)
    let grown = try claim("", capacity: 2, mode: "ReadWriteMany")

    let first = expansion.step(for: grown, nil)
    _ = expansion.finished(grown, try #require(first))

    #expect(first?.updatesClaim == false)
    #expect(expansion.step(for: grown, nil) == nil)
  }

  @Test func aSizeThatKeepsFailingIsGivenUpForANewRequest() throws {
    var expansion = ClaimExpansion()
    let claim = try claim("NodeResizeInProgress", request: 3)
    let planned = expansion.step(for: claim, nil)
    let step = try #require(planned)

    let results = (0..<2).map { _ in
      expansion.failed(claim, step, message: "no", isInfeasible: false, now: Timestamp(seconds: 0)).status
    }

    #expect(
      results.map { $0.allocatedResourceStatuses["storage"] } == [
        "NodeResizeInProgress", "NodeResizeInfeasible",
      ])
    #expect(results[1].conditions.map(\.type) == ["NodeResizeError"])
  }

  @Test func aLocalVolumeGrowsUnderItsPodWithoutANewRequest() throws {
    var expansion = ClaimExpansion()
    let claim = try PersistentVolumeClaim(
      yaml: "{spec: {resources: {requests: {storage: '1'}}}, status: {capacity: {storage: '1'}}}")
    #expect(expansion.step(for: claim, try PersistentVolume(yaml: "spec: {capacity: {storage: '1'}}")) == nil)

    let step = expansion.step(for: claim, try PersistentVolume(yaml: "spec: {capacity: {storage: '2'}}"))

    #expect(expansion.needsVolume(for: claim, isLocal: true))
    #expect(!expansion.needsVolume(for: claim, isLocal: false))
    let grown = expansion.finished(claim, try #require(step))
    #expect(grown.status.capacity["storage"] == Quantity(2))
  }
}
