import ControllerRuntime
import KubeClient
import KubeObject
import KubeTypes
import Testing

@Suite struct APIRequestTests {
  @Test func `a patch of any type has the UID as its precondition`() {
    let merge = APIRequest.patch(pod("a"), .merge, ["spec": [:]])
    let json = APIRequest.patch(pod("a"), .json, [["op": "remove", "path": "/spec"]])

    #expect(merge.body?.uid == "uid-a")
    #expect(json.body?[0] == ["op": "test", "path": "/metadata/uid", "value": "uid-a"])
    #expect(json.body?.array?.count == 2)
  }

  @Test func `a request describes itself in one line`() {
    #expect("\(APIRequest.updateStatus(pod("a")))" == "update pods/status default/a")
    #expect(
      "\(APIRequest.create(pod("").with { $0.metadata.generateName = "web-" }))"
        == "create pods default/web-*")
  }
}
