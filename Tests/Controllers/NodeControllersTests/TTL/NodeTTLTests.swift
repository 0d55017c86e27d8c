import ControllerRuntime
import KubeObject
import KubeTypes
import Testing

@testable import NodeControllers

struct NodeTTLTests {
  @Test func theTimeRisesAboveAHundredNodesAndFallsBelowNinety() {
    var controller = NodeTTLController()
    var context = ReconcileContext(cache: Cache(for: controller), now: Timestamp(seconds: 0))
    func node(_ index: Int) -> Node { Node.with { $0.metadata.name = "n\(index)" } }
    func written() -> String? {
      let patch = controller.reconcile(ObjectKey(name: "n1"), in: context).requests.first?.body
      return patch?.annotations[NodeTTLController.annotation]?.string
    }

    for index in 1...100 { _ = controller.observe(context.cache.put(node(index)), in: context) }
    #expect(written() == "0")
    let keys = controller.observe(context.cache.put(node(101)), in: context)
    #expect(keys.count == 101)
    #expect(written() == "15")

    for index in 91...101 { _ = controller.observe(context.cache.remove(node(index)), in: context) }
    #expect(written() == "15")
    _ = controller.observe(context.cache.remove(node(90)), in: context)
    #expect(written() == "0")
  }
}
