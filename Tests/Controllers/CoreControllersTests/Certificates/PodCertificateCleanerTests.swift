import ControllerRuntime
import KubeObject
import KubeTypes
import Testing

@testable import CoreControllers

struct PodCertificateCleanerTests {
  @Test func `a request is deleted after 15 minutes, and not before`() {
    let (cleaner, creation) = (PodCertificateCleaner(), Timestamp(seconds: 1_800_000_000))
    var request = PodCertificateRequest()
    request.metadata.name = "req"
    request.metadata.namespace = "shop"
    request.metadata.creationTimestamp = creation
    var cache = Cache(for: cleaner)
    cache.put(request)

    let plans = [890, 900].map { (age: Int64) in
      cleaner.reconcile(request.key, in: ReconcileContext(cache: cache, now: creation.adding(seconds: age)))
    }

    #expect(plans[0].requests.isEmpty && plans[0].requeueAfter == .seconds(10))
    #expect(plans[1].requests.map(\.verbName) == ["delete"])
  }
}
