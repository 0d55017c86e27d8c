import Foundation

/// Returns the files in the folder that this process has open, including deleted ones, whose space is not yet free.
func openFiles(in folder: String) -> [String] {
  let descriptors = (try? FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd")) ?? []
  return descriptors.compactMap {
    try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/fd/" + $0)
  }
  .filter { $0 == folder || $0.hasPrefix(folder + "/") }
}
