internal import CRI
internal import ContainerStatistics
internal import Host
internal import KubeObject

/// Takes the snapshots of `/metrics/cadvisor`, on a thread of their own so that no pod's start waits for one.
///
/// Invariant: at most one is taken at a time. Scrapes that arrive meanwhile share it.
actor SnapshotTaker {
  private let client: CRIClient
  private var running: Task<NodeSnapshot, any Error>?
  private var labels: [String: CgroupLabels] = [:]
  private var learnedSandboxImage: String?

  init(client: CRIClient) { self.client = client }

  /// `sandboxImage` is the one in the runtime's configuration. Throws if no thread can be started.
  func snapshot(_ survey: NodeSurvey, sandboxImage: String?) async throws -> NodeSnapshot {
    let task =
      running
      ?? Task {
        defer { running = nil }
        return try await take(survey, sandboxImage: sandboxImage)
      }
    running = task
    return try await task.value
  }

  private func take(_ given: NodeSurvey, sandboxImage: String?) async throws -> NodeSnapshot {
    if sandboxImage == nil, learnedSandboxImage == nil,
      let sandbox = given.records.values.compactMap(\.sandboxes.last).first(where: { $0.state == .ready })
    {
      learnedSandboxImage = await image(ofSandbox: sandbox.id)
    }
    var survey = given
    survey.sandboxImage = sandboxImage ?? learnedSandboxImage ?? ""
    let (snapshot, kept) = try await BlockingThread.run { [survey, labels] in
      var labels = labels
      let snapshot = survey.snapshot(labels: &labels)
      return (snapshot, labels)
    }
    labels = kept
    return snapshot
  }

  /// containerd 2 names the image only in a sandbox's verbose status. The result is never empty, because queries
  /// select the network's series by `image!=""`.
  private func image(ofSandbox id: String) async -> String {
    let status = try? await withTimeout(.seconds(2)) { [client] in try await client.sandboxInfo(id) }
    let image = status?["info"].flatMap { try? JSONTape(Array($0.utf8)).root.value }?["image"]?.string ?? ""
    return image.isEmpty ? "pause" : image
  }
}
