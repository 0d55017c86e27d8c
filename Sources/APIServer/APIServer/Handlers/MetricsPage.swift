internal import Catalog
internal import ComponentMetrics
internal import KubeSchema
internal import KubeStorage
internal import MetricTypes
internal import WatchCache

/// The page of `/metrics`.
struct MetricsPage: Sendable {
  let requests: RequestMetrics
  let crdQueue: MeteredQueue
  let handlers: HandlerTable
  let extensions: [any ServerExtension]

  @Sendable func page() -> [UInt8] {
    var text = MetricText()
    requests.write(resources: handlers.current.series, into: &text)
    text.family("apiserver_resource_objects", .gauge, "Number of objects in the watch cache, by resource.")
    var figures: [(labels: String, figures: CacheFigures)] = []
    for group in handlers.current.catalog.groups {
      for resource in group.versions.first?.resources ?? [] where resource.isStored {
        guard let cache = handlers.current[resource.name]?.cache as? StoreCache, cache.isReady else {
          continue
        }
        let labels =
          "group=\"\(MetricText.escaped(resource.name.group))\",resource=\"\(MetricText.escaped(resource.name.resource))\""
        figures.append((labels, cache.figures))
      }
    }
    for (labels, figures) in figures {
      text.sample("apiserver_resource_objects", labels, Double(figures.objects))
    }
    text.family(
      "apiserver_watch_cache_bytes", .gauge, "Memory used by cached objects in bytes, including overhead.")
    for (labels, figures) in figures {
      text.sample("apiserver_watch_cache_bytes", labels, Double(figures.bytes))
    }
    text.family(
      "apiserver_resource_size_estimate_bytes", .gauge, "Stored size of cached objects in bytes.")
    for (labels, figures) in figures {
      text.sample("apiserver_resource_size_estimate_bytes", labels, Double(figures.storedBytes))
    }
    for part in extensions { part.writeMetrics(into: &text) }
    crdQueue.write(into: &text)
    ClientMetrics.process.write(into: &text)
    KubernetesVersion.write(into: &text)
    ProcessMetrics.write(into: &text)
    return text.bytes
  }
}
