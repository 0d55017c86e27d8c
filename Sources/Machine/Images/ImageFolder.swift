import Host
package import Logging
import Timing

/// The archives that a node imports as it starts, so that it pulls none of their images.
package enum ImageFolder {
  package static let directory = "/var/lib/tern-images"

  /// Waits for `importAll` only briefly, because no kubelet renews the node's Lease meanwhile. Returns its task.
  package static func beginImport(into store: ImageStore?, record: String, logger: Logger) async
    -> Task<Void, Never>
  {
    // Unlike the wait for a task, that for a stream can be cancelled.
    let (running, end) = AsyncStream<Void>.makeStream()
    let task = Task {
      await importAll(into: store, record: record, logger: logger)
      end.finish()
    }
    do {
      try await withTimeout(.seconds(5), throwing: CancellationError()) { for await _ in running {} }
    } catch {
      logger.notice("still importing the images of \(directory); the node goes on meanwhile")
    }
    return task
  }

  /// `store` is nil unless the runtime is containerd. No archive keeps the node or the other archives from going on.
  ///
  /// A restart must not wait for gigabytes, so `record` remembers each archive's images, in a line for each:
  /// `STAMP NAME DIGEST`. An archive is imported again if it has changed, or if one of them has.
  private static func importAll(into store: ImageStore?, record: String, logger: Logger) async {
    do {
      let files = try Directories.names(in: directory).filter { !$0.hasPrefix(".") && $0 != "lost+found" }
      guard !files.isEmpty else { return }
      guard let store else { throw CommandFailure("that needs containerd. With CRI-O, use `podman load`.") }
      let before = ((try? SmallFile.readText(record)) ?? "").split(separator: "\n").map(String.init)
      var (images, lines) = (try await store.list(), [String]())
      for path in files.map({ "\(directory)/\($0)" }) {
        do {
          guard let file = FileStamp(path: path) else { throw CommandFailure("it is not a regular file") }
          let stamp = file.storedText + " "
          func line(_ image: StoredImage) -> String { "\(stamp)\(image.name) \(image.digest)" }
          var known = before.filter { $0.hasPrefix(stamp) }
          if known.isEmpty || !Set(known).isSubset(of: images.map(line)) {
            let names = try await store.import(ImageArchive(path))
            logger.info("imported \(names.joined(separator: ", ")) from \(path)")
            images = try await store.list()
            known = images.filter { names.contains($0.name) }.map(line)
          }
          lines += known
        } catch {
          logger.error("cannot import \(path): \(error)")
        }
      }
      if lines != before { try SmallFile.replace(record, with: Array(lines.joined(separator: "\n").utf8)) }
    } catch {
      logger.error("cannot import the images of \(directory): \(error)")
    }
  }
}
