/// A ustar archive (POSIX.1-2008, pax) whose bytes depend only on its entries: all are root's, and from 1970.
struct TarArchive {
  private static let blockSize = 512

  private var blocks: [UInt8] = []

  var bytes: [UInt8] { blocks + [UInt8](repeating: 0, count: 2 * Self.blockSize) }

  mutating func addDirectory(_ path: String, mode: Int = 0o755) {
    addHeader(path + "/", type: "5", mode: mode)
  }

  mutating func addLink(_ path: String, to target: String) {
    addHeader(path, type: "2", mode: 0o777, target: target)
  }

  mutating func addFile(_ path: String, _ content: [UInt8], mode: Int = 0o644) {
    addHeader(path, type: "0", mode: mode, size: content.count)
    blocks += content
    blocks += [UInt8](repeating: 0, count: -content.count & (Self.blockSize - 1))
  }

  private mutating func addHeader(_ path: String, type: String, mode: Int, size: Int = 0, target: String = "")
  {
    precondition(path.utf8.count <= 100 && target.utf8.count <= 100, "a name has at most 100 bytes")
    var header = [UInt8](repeating: 0, count: Self.blockSize)
    func put(_ text: String, at offset: Int) {
      header.replaceSubrange(offset..<offset + text.utf8.count, with: text.utf8)
    }
    func put(_ number: Int, at offset: Int, digits: Int) {
      let octal = String(number, radix: 8)
      put(String(repeating: "0", count: digits - octal.count) + octal + "\0", at: offset)
    }
    put(path, at: 0)
    put(mode, at: 100, digits: 7)
    put(0, at: 108, digits: 7)
    put(0, at: 116, digits: 7)
    put(size, at: 124, digits: 11)
    put(0, at: 136, digits: 11)
    // The checksum counts its own field as spaces.
    put("        ", at: 148)
    put(type, at: 156)
    put(target, at: 157)
    put("ustar\0" + "00", at: 257)
    put(header.reduce(0) { $0 + Int($1) }, at: 148, digits: 6)
    blocks += header
  }
}
