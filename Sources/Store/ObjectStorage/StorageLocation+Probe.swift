internal import Host
internal import PKI

extension StorageLocation {
  /// Writes, reads, lists and deletes a small object, by way of a temporary `file`. It throws if backups would fail,
  /// and returns a warning for each thing that would go wrong later.
  package func probe(through file: String) async throws -> [String] {
    let (store, name) = (try open(), "probe-" + SecureRandom.uuid())
    try DurableFile.write(Array(name.utf8), to: file)
    defer { try? DurableFile.remove(file) }
    do {
      try await store.upload(file: file, as: name)
      try await store.verify(name, against: file)
      guard try await store.list(prefix: name)[name] != nil else {
        throw CommandFailure("the new object \(name) is not listed")
      }
    } catch {
      try? await store.delete(name)
      throw CommandFailure(
        "\(url) cannot take backups: \(error)\nAllow objects to be written, read and listed there.")
    }
    var warnings: [String] = []
    do { try await store.delete(name) } catch {
      warnings.append("objects cannot be deleted, so --keep frees no space until you allow that: \(error)")
    }
    if (store as? S3Store)?.hasSeenVersions == true {
      warnings.append(
        "the bucket keeps versions of deleted objects, so --keep frees space only if a lifecycle rule expires "
          + "noncurrent versions.")
    }
    if credentials?.sessionToken != nil {
      warnings.append(
        "backups stop when the session token expires, unless a program renews it in "
          + "\(credentialsFile ?? "a file of --s3-credentials-file") on every master.")
    }
    return warnings
  }
}
