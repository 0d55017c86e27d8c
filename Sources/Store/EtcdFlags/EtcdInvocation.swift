/// What a command line of etcd asks for.
package enum EtcdInvocation: Sendable {
  case help
  case version
  case serve(EtcdSettings)

  /// `arguments` lacks the program's name. `readFile` returns the text of the configuration file, if there is one.
  package init(
    arguments: [String], environment: [String: String], readFile: (String) throws -> String
  ) throws(EtcdFlagError) {
    guard var values = try FlagValues(arguments: arguments) else {
      self = .help
      return
    }
    if values.boolean(.version) == true {
      self = .version
      return
    }
    guard let path = values.text(.configFile) ?? environment["ETCD_CONFIG_FILE"], !path.isEmpty else {
      try values.add(environment: environment)
      self = .serve(try EtcdSettings(values))
      return
    }
    let text: String
    do {
      text = try readFile(path)
    } catch {
      throw EtcdFlagError(values.origin(of: .configFile), "\(error).")
    }
    var fromFile = try FlagValues(yaml: text, file: path)
    try fromFile.requireRestrictions(of: values, environment, file: path)
    let replaced =
      values.origins(except: .configFile)
      + environment.keys.filter { $0.hasPrefix("ETCD_") && $0 != "ETCD_CONFIG_FILE" }.sorted()
    if !replaced.isEmpty {
      fromFile.warnings.append("as with etcd, \(path) replaces \(replaced.joined(separator: ", "))")
    }
    self = .serve(try EtcdSettings(fromFile))
  }
}
