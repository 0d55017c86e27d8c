import ConnectionReset
import KubeObject
import NIOCore
import Testing

@testable import FloatingAddress

@Suite struct BalancerMessageTests {
  private let secret: [UInt8] = [1, 2, 3]

  private func messages(from sender: IPAddress) -> [BalancerMessage] {
    let status = BalancerStatus(
      isRequest: true, revision: 7, condition: .leaving, holderSilence: .milliseconds(30), peers: [sender])
    let clients = [80, 81].map { ClientTable.Client(address: sender.bytes, port: $0)! }
    return [
      .status(status, digests: ClientTable().digests),
      .status(BalancerStatus(revision: 0, condition: .serving), digests: []),
      .clients(clients, bucket: 63, revision: 7), .clients(clients, bucket: nil, revision: 7),
    ]
  }

  @Test(arguments: ["10.0.0.1", "fd00::1"]) func `a message survives the wire`(text: String) {
    let sender = IPAddress(text)!
    for message in messages(from: sender) {
      let datagram = message.encoded(from: sender, secret: secret)

      #expect(BalancerMessage(decoding: datagram, from: sender, secret: secret) == message)
    }
  }

  @Test func `a message with another secret or sender, or a part of one, is refused`() {
    let sender = IPAddress("10.0.0.1")!
    let datagram = messages(from: sender)[0].encoded(from: sender, secret: secret)

    #expect(BalancerMessage(decoding: datagram, from: sender, secret: [9]) == nil)
    #expect(BalancerMessage(decoding: datagram, from: IPAddress("10.0.0.2")!, secret: secret) == nil)
    for length in 0..<datagram.readableBytes {
      #expect(
        BalancerMessage(decoding: datagram.getSlice(at: 0, length: length)!, from: sender, secret: secret)
          == nil)
    }
  }
}
