/// What a plugin says about itself.
package struct Plugin: Equatable, Sendable {
  /// Its socket in the registry, which tells apart two instances of one plugin during an update.
  package var socket: String
  package var name: String
  /// The socket of its own service.
  package var endpoint: String
  package var supportedVersions: [String]

  package init(socket: String, name: String, endpoint: String, supportedVersions: [String]) {
    self.socket = socket
    self.name = name
    self.endpoint = endpoint
    self.supportedVersions = supportedVersions
  }
}

/// Takes the plugins of one type. Calls for one socket come one at a time, and each `register` that succeeds is
/// followed by one `deregister`, unless the kubelet stops first.
package protocol PluginHandler: Sendable {
  /// The plugin is told of an error, and is tried again later. The call is cancelled if its socket vanishes.
  func register(_ plugin: Plugin) async throws
  func deregister(_ plugin: Plugin) async
}
