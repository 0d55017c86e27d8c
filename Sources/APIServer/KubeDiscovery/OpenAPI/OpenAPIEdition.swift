internal import CustomResources

/// Which specification a document keeps to: 2.0, once Swagger, or 3.0. Kubernetes serves both.
enum OpenAPIEdition: Sendable {
  case v2, v3

  /// Where a document has its schemas.
  var references: String { self == .v2 ? "#/definitions/" : "#/components/schemas/" }

  var published: PublishedSchema.Version { self == .v2 ? .v2 : .v3 }
}
