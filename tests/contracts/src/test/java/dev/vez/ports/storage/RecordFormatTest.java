package dev.vez.ports.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.codec.RecordCodec;
import dev.vez.domain.codec.RecordFormatException;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

/**
 * The format of records in stores and digests. Existing stores contain these bytes, and nodes of
 * different versions compare these digests. If a test fails here, the change breaks upgrades.
 */
class RecordFormatTest {

  private static final QueueId QUEUE = new QueueId(3, 1);

  /** Type, body and digest of each record. Lines may be added, but never changed. */
  private static final String FORMAT =
      """
      GROUP 080110c0c480c1c1c48203280a300b3a11080210031804200528063007380c40f507 bbf7e4bc632f79033235ec227d123f94
      QUEUE 1a06080110c8df021a0208031a080807220474696d651a04080810011a1a080b22036c6c6d2211637573746f6d65723a7b74656e616e747d202e2831 57d477d17f432d46605be8150257be88
      FLOW 080c100d1836200e280f30103811401248135014581560016a0d70726f76696465723a66617374 e0b75f6818dd789dc32823121f54a30c
      MESSAGE 090070000000009001110100000000000080282b3203617069320874656e616e742d313203617069382c40add095ffbc31495352515049484746516160595857565554 fe99fe63006f70380fe6ff3056522e7a
      PAYLOAD 7061796c6f6164 f8bd9ff91e240e4858e79fdb6dee9b2e
      LEASE 0a0874656e616e742d321017181822470900700000000090011101000000000000801819201a282b3203617069320874656e616e742d313203617069382c40add095ffbc31495352515049484746516160595857565554281b301c38c0cba7cfc1c48203 76940c3271bb9e1b1957fc19768706ff
      CONSUMER 081d101e181f202028213022 208a1f213a3be3f61792d6a86f385f4b
      DIGEST 092300000000000000112400000000000000 00000000000000000000000000000000
      CATALOGUE 08251026 28666e74d5ed8b19b580005f27358cdc
      SETTINGS 1206080110c8df021202080312080807220474696d65120408081001121a080b22036c6c6d2211637573746f6d65723a7b74656e616e747d2202080b320d080d220972657475726e2034304202080d5202343162056b65792d31 86c2a4ba3f4ef4c6fc80d07821a09b74
      CONFIG 0a0635312c203532 120273295e76757e46c62f58e48f6363
      SHARED_LIMIT 0833103618352034288faefcc0c1c48203303838394001 3d5414f1b4eccf0a903726d24fca29c1
      MEMBER 0a03662d3112076e333a353535361a076e333a353535352002 a5b7bd19da3d3bb34988e504dfe57ded
      API_KEY 0a0762696c6c696e6711373635343332313019666564636261393821373635343332313029464544434241393830c0fc9bffbc3138a8849cffbc3140014a05080112012a4a0c080312086f72646572732e2a52056b65792d32 9e46ec81e6e90e56ceba378c778fdc41
      AUTHENTICATION  def0a7132f45c73c046a2f6a8ad6f302
      DELAYED 1247090070000000009001110100000000000080183f2040282b3203617069320874656e616e742d313203617069382c40add095ffbc314953525150494847465161605958575655542001 e09cdafa3e0fa92ac84d566ef759e9ad
      FAILURE 0a10084110011842220869742062726f6b650a06084310021844 d917e6ebb9ce59278e6248a4b1d25368
      IDEMPOTENCY_KEY 095b00000000000000115c00000000000000185d205e285f306052005212096100000000000000116300000000000000 160a058c8dd1aba138a20e968fc42a33
      KEY_CHECK 095b00000000000000115c00000000000000185d205e3060520052120961000000000000001163000000000000006001 f3c339f56879e15de3947f8e0547734a
      KEY_DEADLINE 0862 885f18a477918073ed499b00882bddc7
      TENANT_SETTINGS 086310641865200128663067 e8a38c0ac8b4f8c787f46429a97a9a8a
      UNIQUE_KEY 0987000000000000001188000000000000001a0874656e616e742d39208901288a01308b01a00102b201190801120e08c90110ca0118cb0120cc0128011801200128cd01 3579750dd02653e8918a9774fe2dcf80
      DECLARED_SCHEDULES 0a076e696768746c790a06686f75726c79 3399485f99bbf377b7e1bccf7f9d3188
      LANE 089103109203189303209403320c0895031096031897032098034099035209089a03109b03189c03609d03709003 40fb7529036c7e08d168965fb4e9fcc3
      LANE_MESSAGE 090070000000009001110100000000000080189e03209f03282b3203617069320874656e616e742d313203617069382c40add095ffbc31495352515049484746516160595857565554 8ef3eebaf5487deea2571640d622f89d
      LANE_TIMER  1b2a539efc9f7f441651336287473f4f
      DIRECTORY 085a10081805227d0803120762696c6c696e671a1f0a0962696c6c696e672d2a0a08696e766f6963657312087374726970653a2a2028285030033a1708011208666f6c6465722d311a076e313a353535362028421708041208666f6c6465722d341a076e343a3535353620504a1708011208666f6c6465722d311a076e313a3535353620282a0208023219080110a08d061880b518208008288008308004381440c0cf243801 9083e71d7f960e42b981a5928a120410
      FENCE 085a1001 5b4d326deae41904674fc2ff4b624862
      MEMBER 2001 45f2a5ec91eecde44f07c7b0b0d6ee74
      MEMBER 2002 ef58dd0b1bdeb47329317bd54ba87203
      TENANT_SETTINGS 500160687069 d609d8f2c660b15cef86e99ed993bfcf
      FLOW 0801100220032804300538064895ffffffffffffffff015007580890016ca0016db0018c01c0018d01 98b0c300db00937e1157fedcd204e1b6
      LEASE 0a0874656e616e742d36100b180c2243090070000000009001110100000000000080282b3203617069320874656e616e742d313203617069382c40add095ffbc31495352515049484746516160595857565554280d300e380f606e706f800101 422f0fd01080ccaefdca58c1db96d223
      QUEUE 422e0a0e0801120874656e616e742d3418451069186a20022a100a0874656e616e742d37106c186d206e486f50706001423b0a1b0802120874656e616e742d35184720482849304a3a056572726f721069186a20022a100a0874656e616e742d37106c186d206e486f5070600142220a0208021069186a20022a100a0874656e616e742d37106c186d206e486f50706001423d0a1d0804120874656e616e742d361a066c616e652d323a0774696d656f75741069186a20022a100a0874656e616e742d37106c186d206e486f5070600142400a200801120874656e616e742d37184b3a0772656675736564c202066c616e652d331069186a20022a100a0874656e616e742d37106c186d206e486f5070600142350a150802120874656e616e742d38c202066c616e652d341069186a20022a100a0874656e616e742d37106c186d206e486f50706001 3cbd54d29dfdb6efcd1bd5f8b036c65e
      SHARED_LIMIT 08701073188fffffffffffffffff012072287430753876500160777078800101900179a0017ab2010b74656e616e743a61636d65 1aca8ba2b6d1b6311fe281c4059f270b
      TENANT_SETTINGS 407b487c 139c60fe10fa689aae43b1ff5c53b51d
      FLOW 0801200328043005380648015007580860016a036c6c6d8201360a036c6c6d0a0a6c6c6d3a746f6b656e7310091801207d287e3081ffffffffffffffff01388001408101507c62060882011083017001d2010c08cd0110ce0118cf0120d001c2020908a30310a40318a503 136be40531d89f07ddca839ed635754d
      MESSAGE 09010000000000000011020000000000000032036c6c6d320a6c6c6d3a746f6b656e7349050000000000000062031082017209696e766f6963652d3280018e0190018f01a2011e080310011a06696d706f727421d10000000000000029d200000000000000b2010c08d30110d40118d50120d601 1056a4bf0d2b3697b6b8e3c460af65e8
      API_KEY 52056b65792d325a056b65792d31 1ad8b69da9b2af9853c7e003e8984200
      MEMBER 20012801 9d236823b48323b2253a79c80c2e727d
      CATALOGUE 080310011a056b65792d31 33515d30edf767e74aa8392bbe6763b1
      QUEUE 3a056b65792d31 1421726dbda3179fa030c0222c4d9b76
      KEY_DEADLINE 086210631864 937ef0e2be29883fe573f263497c74e0
      QUEUE 421c0a0e0801120874656e616e742d3620011069186a2001488e01708e01 0a522a73a472148b8894b400a03f3b11
      LEASE 0a0874656e616e742d36100b180c2243090070000000009001110100000000000080282b3203617069320874656e616e742d313203617069382c40add095ffbc31495352515049484746516160595857565554280d300e380f606e80010290018f01 75ad981483b9055615d81735ccaeed1b
      MESSAGE 090070000000009001110100000000000080282b3203617069320874656e616e742d313203617069382c40ba02495352515049484746516160595857565554b2030c0a076e696768746c7910b702 6f4b5df623042b59460070f428c379b1
      UNIQUE_KEY 0987000000000000001188000000000000001a0874656e616e742d39288a01308b01b201060803120200ff 8ebae616afeb9be715c33e53a3de8d11
      UNIQUE_KEY 0987000000000000001188000000000000001a0874656e616e742d39288a01308b01b2010408041003 da8f7702ad508328649c8f3a6f024c48
      UNIQUE_KEY 0987000000000000001188000000000000001a0874656e616e742d39288a01308b01b201350802121a08ad021209302032202a202a202a1a0a417369612f546f6b796f18ae0220af0228b00240b30248b40250b502580160b602 c50ae43ce74e338274564fc7d7fcae26
      UNIQUE_KEY 0987000000000000001188000000000000001a0874656e616e742d39288a01308b01b2011e080212111209302032204c202a202a20b80230b70218ae0220af0228b002 45d8f874beaa01899c1ae6eb05d399ae
      """;

  private final RecordCodec codec = new RecordCodec();

  @Test
  void shouldWriteRecordsAsEver() {
    assertThat(
            SampleRecords.ofEveryForm(QUEUE).stream()
                .map(this::describe)
                .collect(Collectors.joining("\n", "", "\n")))
        .isEqualTo(FORMAT);
  }

  @Test
  void shouldKnowTheFormatOfEveryType() {
    assertThat(SampleRecords.ofEveryForm(QUEUE).stream().map(record -> record.key().type()))
        .contains(RecordKey.Type.values());
  }

  @Test
  void shouldReadWhatEarlierVersionsWrote() {
    List<StateRecord> records = SampleRecords.ofEveryForm(QUEUE);
    List<String> lines = FORMAT.lines().toList();
    for (int i = 0; i < records.size(); i++) {
      byte[] body = HexFormat.of().parseHex(lines.get(i).split(" ", -1)[1]);
      assertThat(RecordCodec.decode(records.get(i).key(), Bytes.wrap(body)))
          .isEqualTo(records.get(i));
    }
  }

  @Property
  void shouldReadWhatItWrites(@ForAll("records") StateRecord record) {
    Bytes body = codec.encode(record);
    StateRecord read = RecordCodec.decode(record.key(), body);
    assertThat(read).isEqualTo(record);
    assertThat(codec.encode(read)).isEqualTo(body);
    assertThat(codec.hash(read)).isEqualTo(codec.hash(record));
  }

  @Test
  void shouldReadWhatItWritesAtTheLimits() {
    for (StateRecord record : SampleRecords.atTheLimits()) {
      assertThat(RecordCodec.decode(record.key(), codec.encode(record))).isEqualTo(record);
    }
  }

  /**
   * Decoding damaged bytes either returns another record, for which these bytes are the only
   * encoding, or throws the documented exception.
   */
  @Property
  void shouldSurviveDamage(@ForAll("records") StateRecord record, @ForAll long seed) {
    Random random = new Random(seed);
    byte[] damaged = damage(codec.encode(record).toByteArray(), random);
    StateRecord read;
    try {
      read = RecordCodec.decode(record.key(), Bytes.wrap(damaged));
    } catch (RecordFormatException e) {
      return;
    }
    Bytes body = codec.encode(read);
    assertThat(RecordCodec.decode(record.key(), body)).isEqualTo(read);
    if (body.size() >= damaged.length) {
      assertThat(body.toByteArray()).isEqualTo(damaged);
    }
  }

  @Property
  void shouldSurviveAnyBytes(@ForAll("records") StateRecord record, @ForAll byte[] bytes) {
    try {
      assertThat(RecordCodec.decode(record.key(), Bytes.wrap(bytes)).key()).isEqualTo(record.key());
    } catch (RecordFormatException e) {
      assertThat(e).hasMessageNotContaining("null");
    }
  }

  @Provide
  Arbitrary<StateRecord> records() {
    return RandomRecords.records();
  }

  private static byte[] damage(byte[] body, Random random) {
    byte[] damaged = body;
    switch (random.nextInt(3)) {
      case 0 -> damaged = Arrays.copyOf(body, random.nextInt(body.length + 1));
      case 1 -> {
        if (body.length > 0) {
          damaged[random.nextInt(body.length)] = (byte) random.nextInt();
        }
      }
      default -> {
        int at = random.nextInt(body.length + 1);
        damaged = new byte[body.length + 1];
        System.arraycopy(body, 0, damaged, 0, at);
        damaged[at] = (byte) random.nextInt();
        System.arraycopy(body, at, damaged, at + 1, body.length - at);
      }
    }
    return damaged;
  }

  private String describe(StateRecord record) {
    return record.key().type()
        + " "
        + HexFormat.of().formatHex(codec.encode(record).toByteArray())
        + " "
        + codec.hash(record);
  }
}
