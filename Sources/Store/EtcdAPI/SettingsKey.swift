/// The key under which the masters of `tern init` keep their shared settings.
package enum SettingsKey {
  package static let name = "/tern/cluster/settings"
}
