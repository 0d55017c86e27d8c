internal import Catalog
internal import FlowControl
internal import Host
internal import KubeObject
internal import KubeSchema
internal import Logging
internal import MetricTypes
internal import Registry
internal import Strategies
internal import Synchronization

/// How many requests are served at once.
package struct FlowControlOptions: Sendable {
  package var enablesPriorityAndFairness = true
  /// With priority and fairness, the sum of the two is the number of seats. Without it, 0 means no limit.
  package var maxReadOnlyInFlight = 3000
  package var maxMutatingInFlight = 3000

  package init() {}
}

/// API Priority and Fairness (KEP-1040): keeps the controller in step with the API's objects, and maintains those.
final class FlowControlComponents: ServerExtension {
  private enum Kind: String, CaseIterable {
    case levels = "prioritylevelconfigurations"
    case schemas = "flowschemas"

    var resource: GroupVersionResource {
      GroupVersionResource(group: "flowcontrol.apiserver.k8s.io", version: "v1", resource: rawValue)
    }

    var builtIn: [JSONValue] { self == .levels ? SystemFlowControl.levels : SystemFlowControl.schemas }
    var mandatory: [JSONValue] { builtIn.filter(SystemFlowControl.isMandatory) }
  }

  private struct KnownObjects {
    var objects: [Kind: [String: JSONValue]] = [:]
    var synced: Set<Kind> = []

    var isSynced: Bool { synced.count == Kind.allCases.count }

    func all(_ kind: Kind) -> [JSONValue] { (objects[kind] ?? [:]).sorted { $0.key < $1.key }.map(\.value) }

    /// Restores the specs of built-in objects, and sets the condition Dangling. `SystemObjects` recreates
    /// deleted objects.
    func updates(now: Timestamp) -> [(Kind, subresource: String, JSONValue)] {
      guard isSynced else { return [] }
      var updates: [(Kind, subresource: String, JSONValue)] = []
      for kind in Kind.allCases {
        for builtIn in kind.builtIn {
          guard let object = objects[kind]?[builtIn.name],
            let restored = FlowObjectUpdates.restored(
              object, builtIn: builtIn, isMandatory: SystemFlowControl.isMandatory(builtIn))
          else { continue }
          updates.append((kind, "", restored))
        }
      }
      for schema in all(.schemas) {
        let levelExists = objects[.levels]?[FlowSchema(schema).levelName] != nil
        if let updated = FlowObjectUpdates.withDangling(schema, levelExists: levelExists, now: now) {
          updates.append((.schemas, "status", updated))
        }
      }
      return updates
    }
  }

  /// Nil with `--enable-priority-and-fairness=false`.
  let controller: FlowController?
  private let context: ServerContext
  private let informers: [(Kind, ResourceInformer)]
  private let known = Mutex(KnownObjects())

  init(_ context: ServerContext) throws {
    let options = context.options.flowControl
    self.context = context
    guard options.enablesPriorityAndFairness else {
      (controller, informers) = (nil, [])
      return
    }
    informers = Kind.allCases.map {
      ($0, context.informer(GroupResource(group: $0.resource.group, resource: $0.rawValue)))
    }
    controller = FlowController(
      seats: options.maxReadOnlyInFlight + options.maxMutatingInFlight,
      mandatoryLevels: Kind.levels.mandatory.map(LevelConfiguration.init),
      mandatorySchemas: Kind.schemas.mandatory.map(FlowSchema.init))
    configure(levels: Kind.levels.builtIn, schemas: Kind.schemas.builtIn)
  }

  func run() async {
    guard let controller else { return }
    let (changes, changed) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    await withTaskGroup { group in
      for (kind, informer) in informers {
        group.addTask { [self] in
          await informer.run { _, name, object in
            update { $0.objects[kind, default: [:]][name] = object }
            changed.yield()
          } onSync: {
            update { $0.synced.insert(kind) }
            changed.yield()
          }
        }
      }
      group.addTask { [self] in
        for await _ in changes {
          let updates = known.withLock { $0 }.updates(now: SystemClock.now())
          guard !updates.isEmpty else { continue }
          for (kind, subresource, object) in updates { await write(object, kind, subresource: subresource) }
          // Servers that disagree about an object, as during an upgrade, must not rewrite it in a tight loop.
          try? await Task.sleep(for: .seconds(1))
        }
      }
      for second in 1... {
        guard await Task.nextRound(of: .seconds(1)) else { break }
        controller.adjust()
        // This retries the writes that failed.
        if second.isMultiple(of: 10) { changed.yield() }
      }
    }
  }

  func shutDown() async { await context.workers.shutDown() }

  func writeMetrics(into text: inout MetricText) { controller?.writeMetrics(into: &text) }

  /// The built-in configuration stays in force until both informers have synced.
  private func update(_ change: (inout KnownObjects) -> Void) {
    known.withLock { known in
      change(&known)
      if known.isSynced { configure(levels: known.all(.levels), schemas: known.all(.schemas)) }
    }
  }

  private func configure(levels: [JSONValue], schemas: [JSONValue]) {
    controller?.configure(levels: levels.map(LevelConfiguration.init), schemas: schemas.map(FlowSchema.init))
  }

  /// A conflict needs no retry here: the informer reports the newer object.
  private func write(_ object: JSONValue, _ kind: Kind, subresource: String) async {
    guard let handler = context.handlers.current[kind.resource] else { return }
    let call = WriteCall(
      ObjectScope(handler.served, subresource: subresource, name: object.name), options: WriteOptions(),
      user: .server,
      manager: "api-priority-and-fairness-config-\(subresource.isEmpty ? "producer" : "consumer")-v1")
    do throws(APIStatus) {
      _ = try await handler.registry.update(object, call)
    } catch {
      context.logger.debug(
        "failed to update \(kind.rawValue)",
        metadata: ["name": "\(object.name)", "error": "\(error.message)"])
    }
  }
}
