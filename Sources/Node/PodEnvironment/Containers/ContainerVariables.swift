internal import KubeObject
internal import KubeTypes

/// The environment of one container. `env` overrides `envFrom`, which overrides the links to Services.
struct ContainerVariables {
  /// Names the file of a `fileKeyRef`.
  struct FileName: Hashable, Sendable {
    let volume: String
    let path: String

    init(_ selector: FileKeySelector) { (volume, path) = (selector.volumeName, selector.path) }
  }

  /// Linux never accepts more for a program's arguments and environment together.
  private static let maxTotalBytes = 6 << 20

  private var values: [String: String] = [:]
  private var totalBytes = 0

  /// `files` has the contents of the files that exist. All other variables override those of device plugins.
  init(
    of container: Container, downwardAPI: DownwardAPI, objects: SourceCache, files: [FileName: [UInt8]],
    deviceVariables: [String: String] = [:]
  )
    throws(PodEnvironmentError)
  {
    values = deviceVariables
    let namespace = downwardAPI.pod.namespace
    for (name, value) in ServiceLinks.variables(for: try objects.linkedServices(of: downwardAPI.pod)) {
      values[name] = value
    }
    for source in container.envFrom {
      var data: [(key: String, value: String)] = []
      if let reference = source.configMapRef {
        let key = ObjectKey(namespace: namespace, name: reference.name)
        data = Array(try objects.get(ConfigMap.self, key, isOptional: reference.optional)?.data ?? [:])
      } else if let reference = source.secretRef {
        let key = ObjectKey(namespace: namespace, name: reference.name)
        let secret = try objects.get(Secret.self, key, isOptional: reference.optional)
        data = secret?.data.map { ($0.key, $0.value.text) } ?? []
      }
      for (key, value) in data { try set(source.prefix + key, value) }
    }
    for variable in container.env {
      guard variable.value.isEmpty, let source = variable.valueFrom else {
        try set(variable.name, try VariableExpansion.expand(variable.value) { values[$0] })
        continue
      }
      let value = try Self.value(of: source, container, downwardAPI, objects, files)
      if let value { try set(variable.name, value) }
    }
  }

  /// Sorted by name.
  var all: [EnvironmentVariable] {
    values.sorted { $0.key < $1.key }.map { EnvironmentVariable(name: $0.key, value: $0.value) }
  }

  /// Expands a command or its arguments.
  func expand(_ words: [String]) throws(PodEnvironmentError) -> [String] {
    var expanded: [String] = []
    var size = 0
    for word in words {
      let text = try VariableExpansion.expand(word) { values[$0] }
      size += text.utf8.count
      guard size <= Self.maxTotalBytes else { throw PodEnvironmentError("the command is larger than 6 MiB") }
      expanded.append(text)
    }
    return expanded
  }

  /// Expands a `subPathExpr`. A variable without a value is an error, since the path would name another directory.
  func expand(subPath: String) throws(PodEnvironmentError) -> String {
    var missing: Set<String> = []
    let expanded = try VariableExpansion.expand(subPath) { name in
      if values[name, default: ""].isEmpty { missing.insert(name) }
      return values[name]
    }
    guard missing.isEmpty else {
      throw PodEnvironmentError("missing value for \(missing.sorted().joined(separator: ", "))")
    }
    return expanded
  }

  private mutating func set(_ name: String, _ value: String) throws(PodEnvironmentError) {
    // The runtime's own complaint would quote the value, which may be a secret.
    guard !value.utf8.contains(0) else {
      throw PodEnvironmentError("the variable \(name) contains a null byte")
    }
    totalBytes += name.utf8.count + value.utf8.count
    guard totalBytes <= Self.maxTotalBytes else {
      throw PodEnvironmentError("the environment is larger than 6 MiB")
    }
    values[name] = value
  }

  /// Nil if the source is optional and missing.
  private static func value(
    of source: EnvVarSource, _ container: Container, _ downwardAPI: DownwardAPI, _ objects: SourceCache,
    _ files: [FileName: [UInt8]]
  ) throws(PodEnvironmentError) -> String? {
    if let field = source.fieldRef { return try downwardAPI.field(field.fieldPath) }
    if let resource = source.resourceFieldRef { return try downwardAPI.resource(resource, of: container) }
    let namespace = downwardAPI.pod.namespace
    if let selector = source.configMapKeyRef {
      let key = ObjectKey(namespace: namespace, name: selector.name)
      let value = try objects.get(ConfigMap.self, key, isOptional: selector.optional)?.data[selector.key]
      if value != nil || selector.optional == true { return value }
      throw PodEnvironmentError("couldn't find key \(selector.key) in ConfigMap \(key)", awaitsWatch: true)
    }
    if let selector = source.secretKeyRef {
      let key = ObjectKey(namespace: namespace, name: selector.name)
      let value = try objects.get(Secret.self, key, isOptional: selector.optional)?.data[selector.key]
      if value != nil || selector.optional == true { return value?.text }
      throw PodEnvironmentError("couldn't find key \(selector.key) in Secret \(key)", awaitsWatch: true)
    }
    guard let selector = source.fileKeyRef else { return "" }
    let value: String?
    do { value = try EnvironmentFile.value(of: selector.key, in: files[FileName(selector)] ?? []) } catch {
      throw error.prefixed("couldn't parse env file \(goQuoted(selector.path))")
    }
    if value != nil || selector.optional == true { return value }
    throw PodEnvironmentError(
      "environment variable key \(goQuoted(selector.key)) not found in file \(goQuoted(selector.path))")
  }
}
