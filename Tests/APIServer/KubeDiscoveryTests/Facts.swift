import Catalog
import Foundation
import KubeObject
import KubeSchema
import TestSupport

@testable import KubeDiscovery

/// What upstream serves, as files that lie beside the repository, where it is developed.
enum Facts {
  private static let folder = Checkout.shared("facts/kubernetes-1.36")

  static let areMissing = !Checkout.shouldTest(with: folder)

  static func load(_ name: String) throws -> JSONValue {
    let bytes = try Data(contentsOf: URL(fileURLWithPath: "\(folder)/\(name).json"))
    return try JSONValue.parse([UInt8](bytes), limits: .stored)
  }
}

/// A server's catalog, and what it answers.
struct Served {
  let catalog: ServedCatalog
  let handler: DiscoveryHandler

  init(custom: [ServedResource] = [], handler: DiscoveryHandler? = nil) {
    catalog = ServedCatalog(builtIn: Schema.shared.resources.map { ServedResource($0) }, custom: custom)
    self.handler = handler ?? DiscoveryHandler(serverAddress: "10.0.0.1:6443", serverVersion: "v1.36.0")
  }

  func response(_ path: String, accept: String = "", ifNoneMatch: String = "") throws -> DiscoveryResponse? {
    try handler.response(path: path, accept: accept, ifNoneMatch: ifNoneMatch, in: catalog)
  }

  func document(_ path: String, accept: String = "") throws -> JSONValue {
    guard let response = try response(path, accept: accept) else { return .null }
    return try JSONValue.parse(response.body, limits: .stored)
  }

  /// The addresses that the index of OpenAPI 3 names, by document.
  func index() throws -> [String: String] {
    var addresses: [String: String] = [:]
    for (key, value) in try document("/openapi/v3")["paths"]?.object ?? [:] {
      addresses[key] = value["serverRelativeURL"]?.string
    }
    return addresses
  }
}
