internal import Aggregation
internal import HTTP
internal import KubeDiscovery
internal import KubeObject
internal import KubeSchema
internal import MetricTypes
internal import TLS

/// How aggregated API servers are reached.
package struct AggregationOptions: Sendable {
  /// The certificate that proves to aggregated servers that the user in a request's headers was authenticated.
  package var proxyClientCertificateFile = ""
  package var proxyClientKeyFile = ""
}

/// The APIServices of a server.
final class AggregationComponents: ServerExtension {
  private static let notSynced = APIStatus.serviceUnavailable(
    "the request has been made before all known HTTP paths have been installed, please try again",
    retryAfter: 1)

  let aggregator: Aggregator
  private let context: ServerContext
  private let informer: ResourceInformer
  private let hasRegistered: ReadyFlag

  init(_ context: ServerContext, _ credentials: ServerCredentials) throws {
    self.context = context
    aggregator = Aggregator(
      identity: credentials.proxyClient.value,
      environment: Aggregator.Environment(
        reader: context.reader, store: StoredAPIServices(handlers: context.handlers),
        requestHeader: context.options.access.requestHeader, group: context.group, logger: context.logger))
    informer = context.informer(StoredAPIServices.resource.groupResource)
    hasRegistered = ReadyFlag(context.health, "autoregister-completion")
  }

  func run() async {
    await withDiscardingTaskGroup { [self] group in
      group.addTask { [self] in
        await informer.run { _, name, object in
          aggregator.apply(name: name, object: object)
        } onSync: {
          aggregator.markSynced()
        }
      }
      group.addTask { [self] in await aggregator.monitorServers() }
      group.addTask { [self] in
        for await names in context.handlers.replacements.stream {
          aggregator.catalogChanged(services: names.map { $0.version + "." + $0.group })
        }
      }
      await aggregator.registerLocalServices {
        (try? context.gate.checkKnowsPaths()).map { context.handlers.current.catalog }
      } onComplete: {
        hasRegistered.set()
      }
    }
  }

  func writeMetrics(into text: inout MetricText) { aggregator.writeMetrics(into: &text) }

  /// Throws 503 until the APIServices have synced.
  func apis() throws(APIStatus) -> AggregatedAPIs {
    guard let apis = aggregator.apis else { throw Self.notSynced }
    return apis
  }

  /// Returns nil if the group version is served locally.
  func route(group: String, version: String) throws(APIStatus) -> Aggregator.Route? {
    let route = aggregator.route(group: group, version: version)
    switch route {
    case .local: return nil
    case .unknown: throw Self.notSynced
    case .remote, .unavailable: return route
    }
  }

  func proxy(_ call: APICall, by route: Aggregator.Route, omitting parameter: String? = nil) async
    -> WebResponse
  {
    do throws(APIStatus) {
      guard case .remote(let server) = route else { throw .serviceUnavailable("service unavailable") }
      return try await server.respond(
        to: ProxiedRequest(
          call.request, query: call.query.items.filter { $0.name != parameter }, user: call.user,
          isWatch: call.info.verb == "watch", rest: call.info.rest))
    } catch {
      var headers = Responses.headers("application/json")
      headers[Aggregator.failureHeader] = "true"
      return .full(status: error.code, headers: headers, body: error.json.encoded())
    }
  }
}
