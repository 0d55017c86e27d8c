package import HTTP

extension KubeConfig {
  /// `proxy-url` replaces the environment's settings, NO_PROXY included.
  package var proxies: ProxySettings {
    proxyURL.flatMap(Proxy.init(url:)).map(ProxySettings.init(always:))
      ?? (usesEnvironmentProxy ? .environment : .direct)
  }
}

extension KubeConfig.Impersonation {
  package func add(to headers: inout WebHeaders) {
    headers["impersonate-user"] = user
    if !uid.isEmpty { headers["impersonate-uid"] = uid }
    for group in groups { headers.add("impersonate-group", group) }
    for (key, values) in extra {
      var name: [UInt8] = []
      RequestText.encode(key.lowercased(), into: &name)
      for value in values {
        headers.add("impersonate-extra-" + String(decoding: name, as: UTF8.self), value)
      }
    }
  }
}
