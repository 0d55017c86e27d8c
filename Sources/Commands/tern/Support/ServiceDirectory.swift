import ArgumentParser

/// By which `tern down` finds servers that have no data of their own.
enum ServiceDirectory {
  static func claim(_ directory: String) throws -> DataDirectoryClaim {
    do {
      return try DataDirectoryClaim(directory)
    } catch {
      StandardError.print("\(error)")
      throw error.holder == nil ? ExitCode.failure : ExitCode.busy
    }
  }
}
