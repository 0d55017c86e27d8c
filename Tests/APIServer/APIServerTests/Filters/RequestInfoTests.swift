import HTTP
import KubeAccess
import KubeObject
import Testing

@testable import APIServer

@Suite("What a path and a method ask for")
struct RequestInfoTests {
  private func info(_ method: String, _ target: String) -> RequestInfo {
    let parts = target.split(separator: "?", maxSplits: 1).map(String.init)
    return RequestInfo(method: method, path: parts[0], query: QueryItems(parts.count > 1 ? parts[1] : nil))
  }

  @Test(
    "A proxied path is what follows the subresource, whatever the names before it are",
    arguments: ["", "/", "/a//b/"])
  func proxied(rest: String) {
    #expect(info("GET", "/api/v1/namespaces/proxy-system/services/proxy/proxy" + rest).rest == rest)
  }

  @Test(
    "Resources are told apart from their namespaces and subresources",
    arguments: [
      ("GET", "/api/v1/namespaces/a/pods/b", "get a pods b "),
      ("GET", "/api/v1/namespaces/a/pods/b/log", "get a pods b log"),
      ("GET", "/api/v1/namespaces/a/pods", "list a pods  "),
      ("GET", "/api/v1/pods?watch=1", "watch  pods  "),
      ("GET", "/api/v1/pods?watch=false", "list  pods  "),
      ("GET", "/api/v1/watch/namespaces/a/pods/b", "watch a pods b "),
      ("GET", "/api/v1/namespaces/a", "get a namespaces a "),
      ("PUT", "/api/v1/namespaces/a/finalize", "update a namespaces a finalize"),
      ("GET", "/api/v1/namespaces/a/status", "get a namespaces a status"),
      ("POST", "/apis/apps/v1/namespaces/a/deployments", "create a deployments  "),
      ("DELETE", "/apis/apps/v1/namespaces/a/deployments", "deletecollection a deployments  "),
      ("PATCH", "/apis/apps/v1/namespaces/a/deployments/d/scale", "patch a deployments d scale"),
      ("DELETE", "/api/v1/nodes/n", "delete  nodes n "),
      ("GET", "//api//v1//pods/", "list  pods  "),
      ("GET", "/api/v1/watch/", "list  watch  "),
      ("GET", "/api/v1/namespaces/", "list  namespaces  "),
      ("GET", "/api/v1/namespaces/a/", "get a namespaces a "),
      ("GET", "/api/v1/namespaces/%61/pods/%62", "get a pods b "),
    ])
  func resources(method: String, target: String, expected: String) {
    let info = info(method, target)
    #expect(info.isResource)
    #expect(
      "\(info.verb) \(info.namespace) \(info.resource) \(info.name) \(info.subresource)" == expected)
  }

  @Test("A selector that names one object is what access to it can be granted by")
  func selectedName() {
    let list = info("GET", "/api/v1/namespaces/a/secrets?fieldSelector=metadata.name%3Ds")
    #expect(list.attributes(of: .anonymous).name == "s")
    #expect(list.name.isEmpty)
  }

  @Test(arguments: [("DELETE", "secrets", "s"), ("GET", "watch/secrets", "s"), ("GET", "secrets", "..")])
  func `other selectors grant no access by name`(method: String, path: String, name: String) {
    let request = info(method, "/api/v1/\(path)?fieldSelector=metadata.name%3D\(name)")
    #expect(request.attributes(of: .anonymous).name == "")
  }

  @Test("What follows a proxied object stays as it came")
  func proxied() {
    let info = info("GET", "/api/v1/namespaces/a/services/s/proxy/x%2Fy/z/")
    #expect(info.subresource == "proxy")
    #expect(info.rest == "/x%2Fy/z/")
  }

  @Test(
    "Other paths are none of a resource", arguments: ["/", "/version", "/api", "/apis/apps/v1", "/healthz"])
  func others(path: String) {
    let info = info("GET", path)
    #expect(!info.isResource)
    #expect(info.verb == "get")
  }
}
