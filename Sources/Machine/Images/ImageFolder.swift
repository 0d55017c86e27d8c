import Glibc
import Host
package import Logging

/// The archives that a node imports as it starts, so that it pulls none of their images.
package enum ImageFolder {
  package static let directory = "/var/lib/tern-images"

  /// Imports in the background. Until the end, `pendingFile` has a line for each image that is still to come, so that
  /// the kubelet can hold back its containers. It is up to date when this returns.
  package static func beginImport(
    into store: ImageStore?, record: String, pendingFile: String, logger: Logger
  ) {
    @Sendable func publish(_ names: [String]) {
      do {
        if !names.isEmpty {
          return try SmallFile.replace(pendingFile, with: Array(names.joined(separator: "\n").utf8))
        }
      } catch {
        logger.warning("pods do not wait for the images of \(directory): \(error)")
      }
      unlink(pendingFile)
    }
    publish([ImportPlan.anyImage])
    Task {
      await importAll(into: store, record: record, logger: logger, reportPending: publish)
      publish([])
    }
  }

  /// `store` is nil unless the runtime is containerd. No archive keeps the node or the other archives from going on.
  ///
  /// A restart must not wait for gigabytes, so `record` remembers each archive's images, in a line for each:
  /// `STAMP NAME DIGEST`. An archive is imported again if it has changed, or if one of them has.
  package static func importAll(
    into store: ImageStore?, record: String, logger: Logger, reportPending: ([String]) -> Void = { _ in }
  ) async {
    do {
      let files = try Directories.names(in: directory).filter { !$0.hasPrefix(".") && $0 != "lost+found" }
      guard !files.isEmpty else { return }
      guard let store else { throw CommandFailure("that needs containerd. With CRI-O, use `podman load`.") }
      let paths = files.map { "\(directory)/\($0)" }
      let before = ((try? SmallFile.readText(record)) ?? "").split(separator: "\n").map(String.init)
      var all = try await store.listAll()
      var (images, lines) = (StoredImage.shown(of: all), [String]())
      var archives: [(path: String, content: ImportPlan.Content)] = []
      for path in paths { archives.append((path, await content(of: path, record: before, images))) }
      for step in ImportPlan(archives).steps {
        let path = step.path
        do {
          guard let file = FileStamp(path: path) else { throw CommandFailure("it is not a regular file") }
          if let known = validLines(of: file, in: before, images) {
            lines += known
            // Releases before 0.5.0 imported without these names.
            let names = images.filter { known.contains(line(file, $0)) }.map(\.name)
            try await store.addDigestNames(to: names, among: all)
            continue
          }
          reportPending(step.pendingImages)
          let names = try await store.import(ImageArchive(path))
          logger.info("imported \(names.joined(separator: ", ")) from \(path)")
          all = try await store.listAll()
          images = StoredImage.shown(of: all)
          lines += images.filter { names.contains($0.name) }.map { line(file, $0) }
        } catch {
          logger.error("cannot import \(path): \(error)")
        }
      }
      if lines != before { try SmallFile.replace(record, with: Array(lines.joined(separator: "\n").utf8)) }
    } catch {
      logger.error("cannot import the images of \(directory): \(error)")
    }
  }

  private static func content(of path: String, record: [String], _ images: [StoredImage]) async
    -> ImportPlan.Content
  {
    guard let file = FileStamp(path: path), validLines(of: file, in: record, images) == nil,
      let archive = try? await ImageArchive(path)
    else { return .skipped }
    guard let names = await archive.imageNames() else { return .unknownNames }
    let present = images.filter { record.contains(line(file, $0)) }.map(\.name)
    return .missingImages(names.filter { !present.contains($0) })
  }

  private static func line(_ file: FileStamp, _ image: StoredImage) -> String {
    "\(file.storedText) \(image.name) \(image.digest)"
  }

  /// Nil if the archive has to be imported.
  private static func validLines(of file: FileStamp, in record: [String], _ images: [StoredImage])
    -> [String]?
  {
    let known = record.filter { $0.hasPrefix(file.storedText + " ") }
    return !known.isEmpty && Set(known).isSubset(of: images.map { line(file, $0) }) ? known : nil
  }
}
