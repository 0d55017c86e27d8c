internal import Forwarding
internal import HTTP
internal import KubeAccess
internal import KubeDiscovery
internal import KubeObject
internal import KubeSchema
internal import Logging
internal import WebhookClient

/// Checks one aggregated server, fetches its discovery and OpenAPI documents, and keeps the condition of its
/// APIService. Every API server does this for itself.
struct APIServiceMonitor {
  private typealias Backends = Result<[Backend], Availability>

  private static let services = GroupResource(group: "", resource: "services")
  private static let slices = GroupResource(group: "discovery.k8s.io", resource: "endpointslices")
  private static let discoveryUser = UserInfo(name: "system:kube-aggregator", groups: [KnownGroup.masters])
  private static let openAPIUser = UserInfo(name: "system:aggregator")

  private static let tick = Duration.milliseconds(500)
  private static let checkInterval = (available: Duration.seconds(10), failing: Duration.seconds(1))
  private static let openAPIInterval = Duration.seconds(60)
  private static let maxCheckedBackends = 5
  /// An adapter for custom metrics lists each metric as a resource, which comes to megabytes.
  private static let discoveryLimits = JSONLimits(maxBytes: 32 << 20, maxDepth: 16)

  private let aggregator: Aggregator
  private let server: AggregatedServer
  private let name: String
  private var backends: Backends?
  private var availability: Availability?
  private var documents = AggregatedAPIs.Remote()
  private var openAPIV2Tag: String?
  private var nextCheck = ContinuousClock.now
  private var nextOpenAPIFetch = ContinuousClock.now

  init(_ aggregator: Aggregator, server: AggregatedServer, name: String) {
    self.aggregator = aggregator
    self.server = server
    self.name = name
  }

  private var environment: Aggregator.Environment { aggregator.environment }

  /// Runs until the task is cancelled or the APIService has another server.
  mutating func run() async {
    while !Task.isCancelled, let service = aggregator.service(name, servedBy: server) {
      if let found = try? await findBackends(), server.takeFailure() || found != backends || .now >= nextCheck
      {
        backends = found
        await check(service, found)
      }
      try? await Task.sleep(for: Self.tick)
    }
  }

  private func findBackends() async throws(APIStatus) -> Backends {
    let (reader, reference) = (environment.reader, server.target.service)
    let service = try await reader.object(
      Self.services, namespace: reference.namespace, name: reference.name, isNewest: false)
    let slices = try await reader.objects(Self.slices, namespace: reference.namespace)
    return Availability.backends(of: reference, service, slices: slices)
  }

  private mutating func check(_ service: APIService, _ backends: Backends) async {
    let result: Availability
    do throws(Availability) {
      let (backend, resources) = try await discover(service, at: backends.get())
      result = .passed
      // An unchanged list keeps its storage, so that the aggregator compares it quickly under its lock.
      if resources != documents.resources { (documents.resources, nextOpenAPIFetch) = (resources, .now) }
      aggregator.record(result, documents, of: name, servedBy: server)
      if .now >= nextOpenAPIFetch { await fetchOpenAPI(service, from: backend) }
    } catch {
      result = error
      // Clients that read every v3 document would fail on this one. The v2 document is served from memory.
      (documents.resources, documents.openAPIV3Hash) = (nil, nil)
      server.disconnect()
    }
    guard !Task.isCancelled else { return }
    aggregator.record(result, documents, of: name, servedBy: server)
    nextCheck = .now + (result.isAvailable ? Self.checkInterval.available : Self.checkInterval.failing)
    if result.reason != availability?.reason {
      log(result.isAvailable ? .info : .warning, "availability of an APIService changed", result.message)
    }
    let previous = exchange(&availability, with: result)
    guard let current = aggregator.service(name, servedBy: server),
      result.replaces(current.availability, previous: previous)
    else { return }
    do {
      try await environment.store.report(result, of: current)
    } catch {
      nextCheck = .now + Self.checkInterval.failing
      log(.info, "failed to update the status of an APIService; retrying", error.message)
    }
  }

  /// Returns the first backend that responds, with its resources if they can be read.
  private func discover(
    _ service: APIService, at backends: [Backend]
  ) async throws(Availability) -> (Backend, [JSONValue]?) {
    typealias Outcome = Result<(Backend, [UInt8]), Availability>
    let path = "/apis/" + service.apiVersion
    let outcome = await withTaskGroup(of: Outcome.self) { [server] group -> Outcome in
      for backend in backends.prefix(Self.maxCheckedBackends) {
        group.addTask {
          do throws(Availability) {
            let document = try await server.get(
              path, from: backend, as: Self.discoveryUser, maxBytes: Self.discoveryLimits.maxBytes)
            if (200...299).contains(document.status) { return .success((backend, document.body)) }
            throw .failedDiscovery("bad status from https://\(backend.address)\(path): \(document.status)")
          } catch {
            return .failure(error)
          }
        }
      }
      defer { group.cancelAll() }
      var messages: [String] = []
      for await outcome in group {
        guard case .failure(let failure) = outcome else { return outcome }
        messages.append(failure.message)
      }
      return .failure(.failedDiscovery(messages.min() ?? ""))
    }
    let (backend, body) = try outcome.get()
    // Go writes an empty list as null.
    let resources = (try? JSONValue.parse(body, limits: Self.discoveryLimits))?["resources"]
    return (backend, resources.flatMap { $0.isNull ? [] : $0.array })
  }

  private mutating func fetchOpenAPI(_ service: APIService, from backend: Backend) async {
    nextOpenAPIFetch = .now + Self.openAPIInterval
    do throws(Availability) {
      let index = try await openAPI("/openapi/v3", from: backend, unless: nil)?.document
      documents.openAPIV3Hash = index?.at("paths", "apis/" + service.apiVersion).map { entry in
        let query = entry.string(at: "serverRelativeURL").split(separator: "?").last.map(String.init)
        return RequestQuery.escaped(QueryItems(query)["hash"] ?? "")
      }
    } catch {
      openAPIFailed(error)
    }
    do throws(Availability) {
      guard let (document, tag) = try await openAPI("/openapi/v2", from: backend, unless: openAPIV2Tag) else {
        return
      }
      openAPIV2Tag = tag
      let fragment = OpenAPIFragment(document, apiVersion: service.apiVersion)
      if fragment != documents.openAPIV2 { documents.openAPIV2 = fragment }
      if fragment == nil {
        log(
          .warning, "ignoring the OpenAPI v2 document of an APIService",
          "a reference or a type is invalid, or its parameters are too large")
      }
    } catch {
      openAPIFailed(error)
    }
  }

  /// Returns nil if the server has no such document, or if it has not changed.
  private func openAPI(
    _ path: String, from backend: Backend, unless tag: String?
  ) async throws(Availability) -> (document: JSONValue, tag: String?)? {
    let limits = OpenAPIFragment.limits
    let response = try await server.get(
      path, from: backend, as: Self.openAPIUser, unless: tag, maxBytes: limits.maxBytes)
    if response.status == 304 || response.status == 404 { return nil }
    guard response.status == 200, let document = try? JSONValue.parse(response.body, limits: limits) else {
      throw .failedDiscovery("\(path) is not JSON or has the status \(response.status)")
    }
    return (document, response.tag)
  }

  private mutating func openAPIFailed(_ failure: Availability) {
    nextOpenAPIFetch = .now
    log(.info, "failed to fetch OpenAPI of an APIService; retrying", failure.message)
  }

  private func log(_ level: Logger.Level, _ text: Logger.Message, _ detail: String) {
    environment.logger.log(level: level, text, metadata: ["name": "\(name)", "detail": "\(detail)"])
  }
}
