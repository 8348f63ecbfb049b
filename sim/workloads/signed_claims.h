// JWTs for the login model, signed once with keys that were then discarded. Their times surround
// the start of simulated wall clocks, 1735689600.
#ifndef KONSUL_SIM_WORKLOADS_SIGNED_CLAIMS_H_
#define KONSUL_SIM_WORKLOADS_SIGNED_CLAIMS_H_

namespace konsul::workloads {

inline constexpr char kRsaPublicKey[] =
    "-----BEGIN PUBLIC KEY-----\n"
    "MIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8AMIIBCgKCAQEAyAi9hMCxu/z/q+1e7WGB\n"
    "q/YlEh7QQyq5hCibc1ICybSuekwe3uastg7qSCTNWztpBc3kay2gg5v7J6VpdkXS\n"
    "9WhzMA/nu+GhFsB//VZm6KFGT8Q1C2disCTab3BblYmcJU42jwWdgLXfwT2DypM9\n"
    "16Q4c8YJeWgbe+CaS1bwAvvIInAJ9zu5vuvKB5o42DN8ZlTBmK9Z536GDR9obIi5\n"
    "62oxtLaDftZuA9JzLHW+9H0mve9oPgxaHsulXFuVvuEprvgCN6gmiunGXZ80GNLO\n"
    "KnN89kGdDzB8ZAfCDu/ncV0g24fefMOxcZhj+clKk6yfgqrIVLAkkEV9FqBIIzjQ\n"
    "wQIDAQAB\n"
    "-----END PUBLIC KEY-----\n";
inline constexpr char kEcPublicKey[] =
    "-----BEGIN PUBLIC KEY-----\n"
    "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEVkT8QOpnTTG1rhq8pvfWiLGE0RfB\n"
    "QyZQPqatOkUbG1oQ26NFDpCWx/yXPAoXVeY6rxTBGM2+y2tZbV5Mbo+J8w==\n"
    "-----END PUBLIC KEY-----\n";
// Both keys.
inline constexpr char kKeySet[] =
    R"({"keys":[{"kty":"RSA","kid":"r","e":"AQAB","n":"yAi9hMCxu_z_q-1e7WGBq_YlEh7QQyq5hCibc1IC)"
    R"(ybSuekwe3uastg7qSCTNWztpBc3kay2gg5v7J6VpdkXS9WhzMA_nu-GhFsB__VZm6KFGT8Q1C2disCTab3BblYmc)"
    R"(JU42jwWdgLXfwT2DypM916Q4c8YJeWgbe-CaS1bwAvvIInAJ9zu5vuvKB5o42DN8ZlTBmK9Z536GDR9obIi562ox)"
    R"(tLaDftZuA9JzLHW-9H0mve9oPgxaHsulXFuVvuEprvgCN6gmiunGXZ80GNLOKnN89kGdDzB8ZAfCDu_ncV0g24fe)"
    R"(fMOxcZhj-clKk6yfgqrIVLAkkEV9FqBIIzjQwQ"},{"kty":"EC","kid":"e","crv":"P-256","x":"VkT8QO)"
    R"(pnTTG1rhq8pvfWiLGE0RfBQyZQPqatOkUbG1o","y":"ENujRQ6Qlsf8lzwKF1XmOq8UwRjNvstrWW1eTG6PifM")"
    R"(}]})";

struct SignedClaims {
  const char* header;
  const char* payload;
  const char* signature;
};

inline constexpr SignedClaims kSignedClaims[] = {
    {R"({"alg":"RS256","kid":"r"})",
     R"({"iss":"ci","aud":"konsul","iat":1735689540,"exp":1735776000,"sub":"Web","groups":[")"
     R"(dev","ops"]})",
     "VegUCsImyp-TzGqNcgoDnfWcH_KVpcmRFpIbhQALrcEDMPzvN7rJJA0ak18ohu_ytmu9f6Wev4wQI9BFGY4_II"
     "8owFv14N4iL-wF2QjZyf7C7Y1UVlo0AMZRGCLaBAy6Qlypr2ExotnIscAklGAxfz43F_KGDx8fhHPf_jfNR91u"
     "cnMHUCA2tWPTGvz0lv33l4oFp_Ys_kZ4R_6n0KkbhLDv_AO0d-Ec29q0-9pOOGwRLPX8d8f-3ofp62X1eFtLz_"
     "cUtgP-U6go0_BbtPK4f4R3au12-Sy5uBx2YJULPpwQZeNrPR2yyNYMNa7oUcvSvIoKNdpODVoPuILPnm3DxA"},
    {R"({"alg":"ES256","kid":"e"})",
     R"({"iss":"ci","aud":["x","konsul"],"nbf":1735689540,"exp":1735776000,"sub":"db","group)"
     R"(s":"dev"})",
     "6ChMoMeoDvsT_X3OKdTUszECQIg1HyR4W1QtgrruaHtDjH-_8lCs16qsAcuX4nUF5RXWjvQgHy28o2kx9z4-NQ"},
    {R"({"alg":"ES256"})", R"({"iss":"other","iat":1735689540,"exp":1735776000,"sub":7})",
     "3HtWsW8eCFw_hyqaFI75eYo5jdrdKykwAANaBR9Qya5fLTkbA_shLvQU8ru8Y0OGLzxcm2EdFWPNbKuIUoXGaQ"},
    {R"({"alg":"ES256","kid":"r"})", R"({"iss":"ci","iat":1735689540,"exp":1735776000,"sub":"db"})",
     "8maEF0-dhNL0Qla9XjS9tY3LT2li-EmPrnOwZt4zvWWRSBh0oOKRuKUfNcHrobXUylIZL5rzroCvrTRy2L42Fg"},
    {R"({"alg":"ES256","kid":"e"})", R"({"iss":"ci","iat":1735682400,"exp":1735686000,"sub":"db"})",
     "2eck3UAzaaYnSRzaRwOcws-CeyoRxqP7U2AZugSEgQhJ-TD647F7Xgezft-3V-v3WLVrUnRcfVopWqa54XaOcg"},
    {R"({"alg":"ES256","kid":"e"})", R"({"iss":"ci","nbf":1735696800,"exp":1735776000,"sub":"db"})",
     "pqbBtX-dA5E4tEKxkVW3-6i35TNOA3xrY0rPIYLF1zc-aD7wYbHYS2V1mhlPX2FnWRdKRrENmwhpKMQzZgLt7w"},
    {R"({"alg":"ES256","kid":"e"})", R"({"iss":"ci","iat":1735686000,"sub":"db"})",
     "5cGUlaVMPocTjUQsjN0DBe6GogUPnKMUZqsYIZvYlmte7FB-So7b1p26BeWl7aMiwPx2pCjcZqCksnNSh4eWJg"},
    {R"({"alg":"ES256","kid":"e"})", R"({"iss":"ci","exp":1735696800,"sub":"db"})",
     "D9B_QSFaep-CAlAbqFBcSQODwCTSZp0Yx1vTacupJ_senbgk5I46NB47vOVpenNHrJ169cRzouksLZkfTN9LyQ"},
    {R"({"alg":"ES256","kid":"e"})", R"({"iss":"ci","sub":"db"})",
     "FynpObxgBIRoJwbmDMfVTEebvy7vhC_1v4fkjNvDPBraGMZlvq8HQ7-hiUoz457YB3See-y_qSM0D15CBH2O1A"},
};

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_SIGNED_CLAIMS_H_
