import Testing

@testable import KubeProxy

@Suite struct ConntrackSettingsTests {
  @Test(arguments: [(32_768, 2, 131_072), (32_768, 8, 262_144), (32_768, 256, 1_048_576), (0, 8, 0)])
  func `the size of the table follows the cores within bounds`(perCore: Int, cores: Int, entries: Int) {
    var settings = ConntrackSettings()
    settings.maxPerCore = perCore

    #expect(settings.maxEntries(cores: cores) == entries)
  }
}
