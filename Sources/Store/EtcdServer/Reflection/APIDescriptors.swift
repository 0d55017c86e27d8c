import Bytes
import SwiftProtobuf

/// The API's `.proto` files in compiled form, as reflection serves them.
struct APIDescriptors: Sendable {
  private struct File: Sendable {
    var descriptor: Google_Protobuf_FileDescriptorProto
    var encoded: [UInt8]
    /// The full names of its services, messages and enums at the top level.
    var symbols: [String]
  }

  static let shared: APIDescriptors = {
    do {
      return try APIDescriptors(Base64.decode(descriptorSetBase64.utf8) ?? [])
    } catch {
      fatalError("the generated descriptors are corrupt: \(error)")
    }
  }()

  private let files: [File]

  private init(_ encodedSet: [UInt8]) throws {
    files = try Google_Protobuf_FileDescriptorSet(serializedBytes: encodedSet).file.map { file in
      let names = file.service.map(\.name) + file.messageType.map(\.name) + file.enumType.map(\.name)
      return File(
        descriptor: file, encoded: try file.serializedBytes(), symbols: names.map { "\(file.package).\($0)" })
    }
  }

  var services: [String] {
    files.flatMap { file in file.descriptor.service.map { "\(file.descriptor.package).\($0.name)" } }.sorted()
  }

  /// Returns the name of the file that declares `symbol`, or what `symbol` is a member of.
  func fileName(containing symbol: String) -> String? {
    files.first { $0.symbols.contains { symbol == $0 || symbol.hasPrefix($0 + ".") } }?.descriptor.name
  }

  /// Returns the encoded file and then all that it depends on, or nothing if there is no such file.
  func closure(ofFile name: String) -> [[UInt8]] {
    var names = [name]
    var encoded: [[UInt8]] = []
    while encoded.count < names.count,
      let file = files.first(where: { $0.descriptor.name == names[encoded.count] })
    {
      encoded.append(file.encoded)
      names += file.descriptor.dependency.filter { !names.contains($0) }
    }
    return encoded
  }
}
