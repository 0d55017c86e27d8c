import KubeObject
import Testing

@testable import Forwarding

@Suite("Where requests are forwarded to")
struct BackendTests {
  private let node: JSONValue = [
    "metadata": ["name": "n1"],
    "status": [
      "addresses": [
        ["type": "InternalIP", "address": "10.0.0.4"], ["type": "Hostname", "address": "node-one"],
      ]
    ],
  ]

  @Test(
    "given a node, when its kubelet is looked for, then preference of address types and the default port hold"
  )
  func kubelet() async {
    #expect(await target(node) == "10.0.0.4:10250")
    #expect(await target(node, types: ["Hostname", "InternalIP"]) == "10.0.0.5:10250")
    #expect(await target(node, types: ["Hostname"], isVerified: true) == "node-one:10250")
    #expect(
      await target(node, types: ["ExternalIP"])
        == "no preferred addresses found; known addresses: [{InternalIP 10.0.0.4} {Hostname node-one}]")
  }

  /// Returns the kubelet's address, or the error's message.
  private func target(
    _ node: JSONValue, types: [String] = ForwardingOptions.defaultAddressTypes, resolved: String = "10.0.0.5",
    isVerified: Bool = false
  ) async -> String {
    var options = ForwardingOptions()
    options.addressTypes = types
    options.resolve = { _ in resolved }
    if isVerified { options.kubeletCAs = [] }
    do { return try await Backend.kubelet(of: node, options).address } catch { return error.message }
  }

  @Test(arguments: ["127.0.1.1", "::1", "169.254.0.7", "0.0.0.0"])
  func `a name that leads to this machine or its link is passed over`(address: String) async {
    #expect(await target(node, types: ["Hostname"], resolved: address) == "address not allowed")
    #expect(await target(node, types: ["Hostname", "InternalIP"], resolved: address) == "10.0.0.4:10250")
  }

  @Test(arguments: ["169.254.0.7", "::ffff:169.254.0.7", "fe80::1", "0.0.0.0", "224.0.0.1"])
  func `no kubelet has a special address`(address: String) async {
    let node: JSONValue = ["status": ["addresses": [["type": "InternalIP", "address": .string(address)]]]]
    #expect(await target(node) == "address not allowed")
  }

  @Test("given a hostname label, when the kubelet is looked for, then only status.addresses count")
  func hostnameLabel() async throws {
    var labelled: JSONValue = ["metadata": ["name": "n1", "labels": ["kubernetes.io/hostname": "label"]]]
    #expect(await target(labelled) == "no preferred addresses found; known addresses: []")
    labelled.set("status", "addresses", to: [["type": "ExternalIP", "address": "10.0.0.9"]])
    #expect(await target(labelled) == "10.0.0.9:10250")
    #expect(
      try await Backend.node(try ProxyName("n1", kind: "node"), labelled, ForwardingOptions()).host
        == "10.0.0.9")
  }

  @Test(
    "given another port of a node, when it is asked for, then it is reached at an address and as a stranger")
  func nodePort() async throws {
    let name = try ProxyName("http:n1:9100", kind: "node")
    let found = try await Backend.node(name, node, ForwardingOptions())
    #expect(found == Backend(secure: false, host: "10.0.0.4", port: 9100, trust: .anyone))
    #expect(
      message { try ProxyName("ftp:n1:21", kind: "node") } == "invalid node request \"ftp:n1:21\"")
  }

  @Test("given a pod, when no port is named, then its first is taken, and never an address of this machine")
  func podPort() throws {
    let name = try ProxyName("web", kind: "pod")
    #expect(try Backend.pod(name, pod()) == Backend(secure: false, host: "10.1.0.7", port: 8080))
    for address in ["127.0.0.1", "169.254.169.254", "::1", "::ffff:127.0.0.1", "fe80::1", "0.0.0.0", "", "x"]
    {
      var forged = pod()
      forged.set("status", "podIPs", to: [["ip": .string(address)]])
      #expect(message { try Backend.pod(name, forged) } == "address not allowed")
    }
  }

  @Test("given a service, when it is asked for by port, then a ready pod that owns the address answers")
  func service() async throws {
    let service: JSONValue = [
      "metadata": ["name": "web", "namespace": "default"],
      "spec": ["ports": [["name": "http", "port": 80], ["name": "admin", "port": 81]]],
    ]
    func endpoint(_ address: String, ready: Bool) -> JSONValue {
      [
        "addresses": [.string(address)], "conditions": ["ready": .bool(ready)],
        "targetRef": ["kind": "Pod", "name": "web", "namespace": "default"],
      ]
    }
    let slices: [JSONValue] = [
      [
        "addressType": "IPv4", "ports": [["name": "http", "port": 8080]],
        "endpoints": [
          endpoint("10.1.0.7", ready: true), endpoint("10.1.0.9", ready: true),
          endpoint("10.1.0.8", ready: false),
        ],
      ]
    ]
    func find(_ id: String) async throws(APIStatus) -> Backend {
      try await Backend.service(try ProxyName(id, kind: "service"), service, slices: slices) { _ in pod() }
    }
    for id in ["web:80", "web:http"] {
      #expect(try await find(id) == Backend(secure: false, host: "10.1.0.7", port: 8080))
    }
    let failures = [
      "web:81": "no endpoints available for service \"web\"",
      "web:82": "no service port 82 found for service \"web\"",
    ]
    for (id, expected) in failures {
      do throws(APIStatus) {
        _ = try await find(id)
        Issue.record("\(id) was found")
      } catch {
        #expect(error.code == 503 && error.message == expected)
      }
    }
  }

  @Test(
    "given a backend's Location, when it is passed on, then it leads through the proxy where it can",
    arguments: [
      ("/a?b", "/p/a?b"), ("/p/a", "/p/a"), ("a", "a"), ("http://10.1.0.7:80/x", "/p/x"),
      ("https://elsewhere/x", "https://elsewhere/x"), ("https://api/x", "https://api/p/x"),
      ("//cdn/x", "//cdn/x"),
    ])
  func location(sent: String, expected: String) {
    #expect(ProxyPath.rewritten(sent, prefix: "/p", backend: "10.1.0.7:80", asked: "api") == expected)
  }

  private func message<Result>(_ body: () throws -> Result) -> String {
    do {
      _ = try body()
      return ""
    } catch {
      return (error as? APIStatus)?.message ?? "\(error)"
    }
  }
}
