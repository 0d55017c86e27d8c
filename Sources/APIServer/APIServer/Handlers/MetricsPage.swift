internal import Catalog
internal import Glibc
internal import KubeSchema
internal import KubeStorage
internal import Metrics
internal import WatchCache

/// The page of `/metrics`.
struct MetricsPage: Sendable {
  let requests: RequestMetrics
  let handlers: HandlerTable

  @Sendable func page() -> [UInt8] {
    var text = MetricText()
    requests.write(into: &text)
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
    text.family("process_resident_memory_bytes", .gauge, "Resident memory size in bytes.")
    text.sample("process_resident_memory_bytes", "", Double(Self.residentBytes))
    text.family("process_cpu_seconds_total", .counter, "Total user and system CPU time spent in seconds.")
    text.sample("process_cpu_seconds_total", "", Self.processorSeconds)
    return text.bytes
  }

  private static var residentBytes: Int {
    guard let bytes = Files.read("/proc/self/statm") else { return 0 }
    let words = String(decoding: bytes, as: UTF8.self).split(separator: " ")
    return words.count > 1 ? (Int(words[1]) ?? 0) * Int(sysconf(Int32(_SC_PAGESIZE))) : 0
  }

  private static var processorSeconds: Double {
    var usage = rusage()
    getrusage(__rusage_who_t(RUSAGE_SELF.rawValue), &usage)
    func seconds(_ time: timeval) -> Double { Double(time.tv_sec) + Double(time.tv_usec) / 1e6 }
    return seconds(usage.ru_utime) + seconds(usage.ru_stime)
  }
}
