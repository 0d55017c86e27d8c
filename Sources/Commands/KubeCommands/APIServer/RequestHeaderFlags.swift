import ArgumentParser
import KubeAccess

/// The flags of `tern apiserver` for users that an authenticating proxy names.
struct RequestHeaderFlags: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "CA bundle that verifies proxies, which may name a request's user in headers.", valueName: "file"),
    completion: .file())
  var requestheaderClientCAFile: String?

  @Option(
    help: ArgumentHelp(
      "Comma-separated common names that a proxy's certificate may have. By default any.", valueName: "names")
  )
  var requestheaderAllowedNames: [String] = []

  @Option(help: ArgumentHelp("Headers with the user name, usually X-Remote-User.", valueName: "headers"))
  var requestheaderUsernameHeaders: [String] = []

  @Option(help: ArgumentHelp("Headers with the UID. They must include X-Remote-Uid.", valueName: "headers"))
  var requestheaderUidHeaders: [String] = []

  @Option(help: ArgumentHelp("Headers with groups, usually X-Remote-Group.", valueName: "headers"))
  var requestheaderGroupHeaders: [String] = []

  @Option(
    help: ArgumentHelp(
      "Prefixes of headers with extra values, usually X-Remote-Extra-.", valueName: "prefixes"))
  var requestheaderExtraHeadersPrefix: [String] = []

  func options() throws -> RequestHeaderOptions {
    var options = RequestHeaderOptions()
    options.clientCAFile = requestheaderClientCAFile ?? ""
    options.allowedNames = try requestheaderAllowedNames.commaSeparated("--requestheader-allowed-names")
    options.usernameHeaders = try requestheaderUsernameHeaders.commaSeparated(
      "--requestheader-username-headers")
    options.uidHeaders = try requestheaderUidHeaders.commaSeparated("--requestheader-uid-headers")
    options.groupHeaders = try requestheaderGroupHeaders.commaSeparated("--requestheader-group-headers")
    options.extraHeaderPrefixes = try requestheaderExtraHeadersPrefix.commaSeparated(
      "--requestheader-extra-headers-prefix")
    guard
      options.uidHeaders.isEmpty || options.uidHeaders.contains(where: { $0.lowercased() == "x-remote-uid" })
    else { throw ValidationError("--requestheader-uid-headers must include X-Remote-Uid") }
    return options
  }
}

extension [String] {
  /// The items of a list flag that may be repeated, without the spaces around them.
  func commaSeparated(_ flag: String) throws -> [String] {
    let lists = filter { !$0.isEmpty }
    let items = lists.flatMap { $0.split(separator: ",", omittingEmptySubsequences: false) }.map(
      \.withoutSpaces)
    guard !items.contains("") else { throw ValidationError("\(flag) has an empty value") }
    return items
  }
}

extension Substring {
  /// The text without the spaces at its start and end.
  var withoutSpaces: String {
    var text = drop { $0 == " " }
    while text.last == " " { text.removeLast() }
    return String(text)
  }
}
