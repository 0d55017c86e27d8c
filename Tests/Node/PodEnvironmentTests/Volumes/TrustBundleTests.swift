import ControllerRuntime
import KubeObject
import KubeTypes
import PKI
import Testing

@testable import PodEnvironment

struct TrustBundleTests {
  private func pem(_ anchors: [UInt8]) -> String { anchors.map { PEM.encode("CERTIFICATE", [$0]) }.joined() }

  private func bundle(_ name: String, signer: String, stage: String, _ anchors: [UInt8]) throws
    -> ClusterTrustBundle
  {
    try ClusterTrustBundle(yaml: "{metadata: {name: \(name), labels: {stage: \(stage)}}}").with {
      $0.spec.signerName = signer
      $0.spec.trustBundle = "a comment\n" + pem(anchors)
    }
  }

  private func pod(_ fields: String) throws -> Pod {
    try makePod(volume: "projected: {sources: [{clusterTrustBundle: {path: ca, \(fields)}}]}")
  }

  private func payload(of pod: Pod, _ cache: SourceCache) throws -> Payload {
    try #require(Projection(pod.spec.volumes[0]))
      .payload(from: .init(downwardAPI: DownwardAPI(pod: pod), objects: cache, tokens: [:]))
  }

  @Test(
    arguments: [
      ("name: one", [1, 2]), ("name: other", nil), ("name: other, optional: true", []),
      ("signerName: a.io/b, labelSelector: {}", [1, 2, 3]),
      ("signerName: a.io/b, labelSelector: {matchLabels: {stage: next}}", [2, 3]),
      ("signerName: a.io/b", nil), ("signerName: a.io/b, optional: true", []),
    ] as [(String, [UInt8]?)])
  func `the file has each CA of the chosen bundles once`(fields: String, anchors: [UInt8]?) throws {
    let pod = try pod(fields)
    let bundles: [any ResourceView] = try [
      bundle("one", signer: "a.io/b", stage: "live", [2, 1]),
      bundle("two", signer: "a.io/b", stage: "next", [3, 2]),
      bundle("three", signer: "a.io/c", stage: "next", [4]),
    ]

    let found = try? payload(of: pod, SourceCache(for: pod, bundles))

    #expect(try found == anchors.map { try makePayload(["ca": pem($0)]) })
  }

  @Test func `a pod without the source needs no watch of bundles`() throws {
    let pod = try makePod(volume: "projected: {sources: [{configMap: {name: config}}]}")
    #expect(pod.subscriptions.allSatisfy { $0.resource != ClusterTrustBundle.resource })
  }

  @Test func `a server without the kind is named as the cause, even for an optional source`() throws {
    let pod = try pod("name: one, optional: true")
    var cache = SourceCache()
    for case .start(let id, _) in cache.add(pod) {
      _ = cache.apply([.disconnected(APIStatus(code: 404, reason: "NotFound", message: ""))], from: id)
    }

    let message = failure { try payload(of: pod, cache) }

    #expect(message?.contains("does not serve clustertrustbundles.certificates.k8s.io") == true)
  }
}
