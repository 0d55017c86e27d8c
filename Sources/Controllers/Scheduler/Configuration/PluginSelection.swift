import ComponentConfig

/// The plugins that a profile enables at each extension point, with their weights.
struct PluginSelection {
  private typealias Failure = ConfigurationFieldError

  /// Keeps the sum of weighted scores far from overflowing.
  private static let largestWeight = 1_000_000

  private var enabled: [ExtensionPoint: [Plugin: Int]] = [:]

  /// `multiPoint` changes the defaults for all extension points, and each point's own lists change the result.
  init(_ field: ConfigurationField) throws(ConfigurationFieldError) {
    try field.allow(ExtensionPoint.allCases.map(\.rawValue))
    var common: [Plugin: Int] = [:]
    for plugin in Plugin.allCases { common[plugin] = plugin.defaultWeight }
    try Self.apply(field[ExtensionPoint.multiPoint.rawValue], at: .multiPoint, to: &common)
    for point in ExtensionPoint.allCases where point != .multiPoint {
      var plugins = common.filter { $0.key.points.contains(point) }
      try Self.apply(field[point.rawValue], at: point, to: &plugins)
      enabled[point] = plugins
    }
    for (plugin, point) in [(Plugin.prioritySort, ExtensionPoint.queueSort), (.defaultBinder, .bind)] {
      guard has(plugin, at: point) else { throw field.failure("\(plugin.name) must be enabled at \(point)") }
    }
  }

  func has(_ plugin: Plugin, at point: ExtensionPoint) -> Bool { enabled[point]?[plugin] != nil }

  func weight(of plugin: Plugin) -> Int { enabled[.score]?[plugin] ?? 0 }

  static func plugin(named field: ConfigurationField) throws(ConfigurationFieldError) -> Plugin {
    let name = try field.required(field.string())
    guard let plugin = Plugin.allCases.first(where: { $0.name == name }) else {
      let known = Plugin.allCases.map(\.name).sorted().joined(separator: ", ")
      throw field.failure("there is no plugin \"\(name)\"; the plugins are \(known)")
    }
    return plugin
  }

  private static func apply(
    _ field: ConfigurationField, at point: ExtensionPoint, to plugins: inout [Plugin: Int]
  ) throws(Failure) {
    try field.allow(["enabled", "disabled"])
    for entry in try field["disabled"].elements() {
      try entry.allow(["name", "weight"])
      // Files disable plugins that Kubernetes has since removed, and kube-scheduler accepts that.
      let name = try entry["name"].required(entry["name"].string())
      plugins = plugins.filter { name != "*" && name != $0.key.name }
    }
    for entry in try field["enabled"].elements() {
      try entry.allow(["name", "weight"])
      let plugin = try plugin(named: entry["name"])
      guard point == .multiPoint || plugin.points.contains(point) else {
        throw entry["name"].failure("\(plugin.name) is not a \(point) plugin")
      }
      plugins[plugin] = max(try entry["weight"].integer(in: 0...largestWeight) ?? 1, 1)
    }
  }
}
