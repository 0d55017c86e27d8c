/// How aggregated API servers are reached.
package struct AggregationOptions: Sendable {}

/// The APIServices of a server.
final class AggregationComponents: ServerExtension {
  init(_ context: ServerContext, _ credentials: ServerCredentials) throws {}
}
